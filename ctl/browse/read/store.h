// A server as a source, and the other calls that the commands make. An error's message is ready for
// the user.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "ctl/browse/read/source.h"
#include "ctl/v3/client/client.h"
#include "ctl/v3/client/error_text.h"
#include "ctl/v3/client/quota.h"

namespace quorate::ctl::browse {

// The condition that a key still has this revision. 0: that the key is still missing.
[[nodiscard]] pb::Compare unchanged(const std::string& key, std::int64_t mod_revision);

// Thread: the client's loop.
class Store final : public Source {
 public:
  // `timeout` limits each call. `client` must outlive the store.
  Store(v3::Client& client, std::chrono::nanoseconds timeout)
      : client_{client}, timeout_{timeout} {}

  Result<std::int64_t> select(const Scope& scope, const v3::TimeFlag& time,
                              std::int64_t revision) override;
  Result<std::int64_t> readable_revision(std::int64_t revision, const std::string& prefix) override;
  Result<pb::RangeResponse> range(const pb::RangeRequest& request) override;
  Outcome<std::int64_t> read_range(const pb::RangeRequest& request, const TakePage& take) override;
  Result<pb::TxnResponse> ranges(const pb::TxnRequest& reads) override { return txn(reads); }
  Result<std::optional<quoratepb::ListResponse>> list(
      const quoratepb::ListRequest& request) override;
  Result<std::int64_t> mod_time(const std::string& key, std::int64_t mod_revision) override;
  // Recent results are remembered.
  Result<std::int64_t> seconds_left(std::int64_t lease) override;
  void expect_lease(std::int64_t lease) override;
  void warn_of_hidden_keys(const std::string& prefix, std::ostream& err) override;
  Result<Coverage> visit_changes(const Span& span, VisitChange visit) override;  // past_watch.cc
  Result<Coverage> visit_history(const std::string& key, std::int64_t limit,
                                 VisitEvent visit) override;  // history.cc

  Result<pb::TxnResponse> txn(const pb::TxnRequest& request);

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

  Result<std::vector<Origin>> origins(const std::vector<std::int64_t>& revisions);
  // The caller's name if it sees no other user's name. Otherwise empty.
  Result<std::string> only_visible_user();

  Status check_quota(const v3::Growth& growth) {
    return v3::check_quota(client_, growth, timeout_);
  }

  [[nodiscard]] v3::Client& client() { return client_; }
  [[nodiscard]] std::chrono::nanoseconds timeout() const { return timeout_; }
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
  std::deque<std::int64_t> expected_leases_;
  std::size_t lease_questions_ = 0;  // calls of seconds_left() since the server was last asked
};

}  // namespace quorate::ctl::browse
