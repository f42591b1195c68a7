// Makes calls to a cluster through any of its endpoints, as etcd's client does:
//  - The first call connects to all endpoints. Calls go round robin over the connected endpoints.
//    While there is none, calls wait until their deadline.
//  - With several endpoints, a connection that has been silent gets a call only after it has
//    responded to a probe. Its server may have frozen or vanished, and TCP does not report that.
//  - The channel reconnects in the background, and waits longer after each failure.
//  - The channel silently retries a call that the server certainly did not start. The caller must
//    retry any other call, because only the caller knows what may be done twice.
#pragma once

#include <chrono>
#include <cstddef>
#include <iosfwd>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/dial/tls.h"
#include "common/grpc/call.h"
#include "common/result.h"
#include "common/rng.h"
#include "common/sys/event_loop.h"

namespace quorate::grpc {

struct ChannelOptions {
  std::vector<std::string> endpoints;  // see parse_endpoint
  dial::TlsContext tls;                // null: plaintext, to all of them
  // If set, each new connection gets its newest context in place of `tls`.
  std::shared_ptr<dial::RenewableTlsContext> renewable_tls;
  std::string tls_server_name;  // instead of each endpoint's host; empty = the host
  std::string user_agent = "quorate";
  std::size_t send_bytes_max = std::size_t{2} << 20;  // of one message
  std::size_t receive_bytes_max = 0x7fffffff;         // of one message
  std::chrono::nanoseconds keepalive_time{};          // 0 = no pings
  std::chrono::nanoseconds keepalive_timeout = std::chrono::seconds{20};
  std::chrono::nanoseconds connect_timeout = std::chrono::seconds{20};
  std::chrono::nanoseconds backoff_first = std::chrono::milliseconds{200};
  std::chrono::nanoseconds backoff_max = std::chrono::seconds{10};
  // The limit of calls that wait for a connection; more fail with Unavailable.
  std::size_t waiting_calls_max = 100'000;
};

// True if calls to these endpoints use TLS. The first endpoint's scheme decides for all. If that
// scheme does not decide, `is_tls_configured` does.
[[nodiscard]] bool wants_tls(const std::vector<std::string>& endpoints, bool is_tls_configured);

// Thread: the loop's thread. The loop must outlive the channel.
class Channel {
 public:
  Channel(EventLoop& loop, ChannelOptions options, Rng rng);
  ~Channel();  // gives up all calls, without events

  // `method` is the full name: "/etcdserverpb.KV/Range".
  [[nodiscard]] Call start(std::string_view method, const CallOptions& options, CallEvents events);

  // For a caller whose time runs out: dials the unreachable endpoints, whatever their backoff.
  // Requires: a call was started, and no event of the channel is running.
  void reconnect_now();

  [[nodiscard]] bool has_connection() const;
  // True if the last attempt to connect has failed for every endpoint.
  [[nodiscard]] bool has_failed() const;
  // Why an endpoint is not connected: its last failure or, if it has not failed, the pending step
  // (such as "connect").
  struct CallError {
    std::string endpoint;
    Error error;
  };
  [[nodiscard]] std::vector<CallError> connection_errors() const;

  [[nodiscard]] EventLoop& loop();
  void dump(std::ostream& out) const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::grpc
