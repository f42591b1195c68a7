// Sends requests to a cluster over the v2 API, and reports why they failed.
#pragma once

#include <chrono>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <vector>

#include "common/client/login.h"
#include "common/dial/tls.h"
#include "common/sys/event_loop.h"
#include "ctl/shell/failure.h"

namespace quorate::ctl::v2 {

struct Call {
  std::string method = "GET";
  std::string path{};                 // percent-encoded: "/v2/keys/a%20b"
  std::string query{};                // "recursive=true&sorted=false"; empty = none
  std::optional<std::string> body{};  // a form, or JSON
  std::string content_type{};         // of the body
  bool is_wait = false;               // the response may take any length of time
  // True if a repeated call has the same effect and response. A GET always counts as idempotent.
  bool is_idempotent = false;
  // Gets the X-Etcd-Index of each response with status 200, even if its body never arrives. It may
  // change the query for the next endpoint.
  std::function<void(std::uint64_t)> on_index{};
  std::optional<std::string> masked_body{};  // set if the body holds a password; for --debug
};

struct Response {
  int status = 0;
  std::uint64_t index = 0;  // X-Etcd-Index
  std::string body;
};

// Why a request failed.
struct CallError {
  CallError() = default;
  CallError(std::string reason, std::string details, bool is_unreached)
      : text{std::move(reason)}, detail{std::move(details)}, is_connection{is_unreached} {}

  std::string text;
  std::string detail;          // one line for each endpoint's error; may be empty
  bool is_connection = false;  // no endpoint could be reached
  bool is_unsent = false;      // the server cannot have got the request
};
template <class T>
using CallResult = Result<T, CallError>;

struct ClusterSettings {
  std::vector<std::string> endpoints;  // "http://db1:2379"
  dial::TlsSettings tls;
  client::Credentials credentials;              // without a user: anonymous
  std::chrono::nanoseconds response_timeout{};  // until a response begins; 0 = none
  bool shows_calls = false;                     // print each call as a curl command
};

// Thread: the loop's thread.
class Cluster {
 public:
  using Instant = EventLoop::Instant;
  enum class Tries : bool { all_endpoints, one };

  // `loop` and `err` must outlive this object.
  Cluster(EventLoop& loop, ClusterSettings settings, std::ostream& err)
      : loop_{loop},
        settings_{std::move(settings)},
        err_{err},
        tls_{settings_.tls, [](auto& /*context*/) { return Status{}; }} {}

  // Reads the TLS files, to report a wrong path. Call before a timeout starts: loading the system's
  // CAs takes seconds on a busy machine.
  [[nodiscard]] Status prepare_tls();

  // Tries the endpoint that responded last, then the others in turn. A call that is not idempotent
  // goes to the next endpoint only if it was never sent to the previous one. With Tries::one, a
  // failure reports only the last endpoint's error.
  CallResult<Response> ask(const Call& call, Instant until, Tries tries = Tries::all_endpoints);

  [[nodiscard]] const std::vector<std::string>& endpoints() const { return settings_.endpoints; }
  [[nodiscard]] bool rereads_password() const {
    return bool{settings_.credentials.reread_password};
  }
  void set_endpoints(std::vector<std::string> endpoints);
  // Sends the call to this endpoint only, and returns its response whatever the status.
  CallResult<Response> ask_at(const std::string& endpoint, const Call& call, Instant until);

 private:
  // True if this endpoint does not respond, and another one does.
  bool is_lost(const std::string& endpoint);

  EventLoop& loop_;
  ClusterSettings settings_;
  std::ostream& err_;
  dial::RenewableTlsContext tls_;
  std::size_t first_ = 0;  // the endpoint to begin with
};

}  // namespace quorate::ctl::v2
