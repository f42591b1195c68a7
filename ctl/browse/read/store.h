// The calls that the commands make. An error's message is ready for the user.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "ctl/browse/text/origin.h"
#include "ctl/v3/client/client.h"
#include "ctl/v3/client/error_text.h"
#include "ctl/v3/client/quota.h"

namespace quorate::ctl::browse {

namespace pb = etcdserverpb;

// The condition that a key still has this revision. 0: that the key is still missing.
[[nodiscard]] pb::Compare unchanged(const std::string& key, std::int64_t mod_revision);

// The least key that may begin with `prefix`. No key is empty.
[[nodiscard]] inline std::string first_key(const std::string& prefix) {
  return prefix.empty() ? std::string(1, '\0') : prefix;
}

// Thread: the client's loop.
class Store {
 public:
  // `timeout` limits each call. `client` must outlive the store.
  Store(v3::Client& client, std::chrono::nanoseconds timeout)
      : client_{client}, timeout_{timeout} {}

  Result<pb::RangeResponse> range(const pb::RangeRequest& request);
  Result<pb::TxnResponse> txn(const pb::TxnRequest& request);
  // One key with its value. Revision 0 is the newest.
  Result<pb::RangeResponse> get(const std::string& key, std::int64_t revision = 0);

  // A call of proto/inspect.proto. Returns nothing if the server lacks it. The caller then uses
  // etcd's calls, and so do all later callers: a cluster may have members of both kinds.
  template <class Response, class Request>
  Result<std::optional<Response>> inspect(rpc::Method<Request, Response> method,
                                          const Request& request) {
    if (!may_inspect_) return std::optional<Response>{};
    auto response = call(method, request);
    if (response) return std::optional<Response>{std::move(*response)};
    if (response.error().code != Code::unimplemented) return response.error();
    may_inspect_ = false;
    return std::optional<Response>{};
  }

  // Returns `revision`, or the newest one for 0. If the revision cannot be read, the error says
  // which ones can. Requires: the user may read the key first_key(prefix).
  Result<std::int64_t> readable_revision(std::int64_t revision, const std::string& prefix);

  static constexpr std::size_t kOriginsMax = 10'000;
  Result<std::vector<Origin>> origins(const std::vector<std::int64_t>& revisions);
  // The caller's name if it sees no other user's name. Otherwise empty.
  Result<std::string> only_visible_user();

  // The seconds that a lease has left; negative if it is gone. Recent results are remembered.
  Result<std::int64_t> seconds_left(std::int64_t lease);

  Status check_quota(const v3::Growth& growth) {
    return v3::check_quota(client_, growth, timeout_);
  }

  [[nodiscard]] v3::Client& client() { return client_; }
  [[nodiscard]] EventLoop::Instant deadline() const {
    return std::chrono::steady_clock::now() + timeout_;
  }

 private:
  template <class Response, class Request>
  Result<Response> call(rpc::Method<Request, Response> method, const Request& request) {
    auto response = client_.call(method, request, deadline());
    if (response) return response;
    return Error{response.error().code, v3::error_text(response.error())};
  }
  Result<std::int64_t> probe(std::int64_t revision, const std::string& prefix);

  v3::Client& client_;
  const std::chrono::nanoseconds timeout_;
  bool may_inspect_ = true;
  std::map<std::int64_t, std::int64_t> seconds_left_;  // by lease
};

}  // namespace quorate::ctl::browse
