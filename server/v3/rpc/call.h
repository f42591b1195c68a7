// One RPC as a service sees it, whichever way it came in: gRPC or the JSON gateway.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/intrusive/list.hpp>

#include "common/error.h"
#include "common/id.h"
#include "server/auth/identify.h"
#include "server/net/http.h"
#include "server/v3/rpc/reply.h"
#include "server/v3/rpc/request_stats.h"

namespace quorate::replica {
class Replica;
}

namespace quorate::v3 {

class CallAudit;

// What the metadata "client-api-version" says.
enum class ClientVersion : std::uint8_t { before_3_6, since_3_6, invalid };
[[nodiscard]] ClientVersion client_version_of(std::string_view text);

// The metadata and connection details of a call.
struct CallContext {
  auth::Via via = auth::Via::grpc;
  std::string token;          // metadata "token", else "authorization"
  bool needs_leader = false;  // metadata "hasleader: true"
  bool auto_promote = false;  // metadata "quorate-auto-promote: true"
  bool is_python = false;     // by its user agent; python-etcd3 ignores a cancelled watch
  ClientVersion version = ClientVersion::before_3_6;
  std::string common_name;         // of the client's verified certificate
  std::string remote;              // the client's address, for the log
  auth::Identity password_user{};  // the user of a Basic login, once its password is checked
  // For the audit log: the way in, and the name in a certificate that the gateway ignores.
  std::string_view way = "grpc";
  std::string unused_common_name{};
  // The client's grpc-timeout, and the time from which it counts.
  std::optional<std::chrono::nanoseconds> timeout{};
  std::chrono::steady_clock::time_point timeout_begun{};
};

// How a call ends without an error, and how it ends when its client has gone.
[[nodiscard]] inline Error no_error() {
  return {Code::ok, {}};
}
[[nodiscard]] inline Error client_gone() {
  return {Code::cancelled, "the client has disconnected"};
}

// Membership in LastingCalls.
using LastingHook =
    boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;

// Thread: its loop. Responding after the client has gone is harmless.
class Call : public net::Counted<Call>, public LastingHook {
 public:
  Call();
  virtual ~Call();

  [[nodiscard]] const CallContext& context() const { return context_; }

  // For the log of slow requests. Set only for unary calls, until the response is sent.
  std::unique_ptr<RequestStats> stats;
  std::unique_ptr<CallAudit> audit;  // null without an audit log
  std::string client;                // for Inspect.Activity; empty until that needs it

  // Sends the response of a unary call, or one message of a stream.
  virtual void send(Reply reply) = 0;
  // Sends complete gRPC frames that hold `messages` messages. Streams only.
  virtual void send_frames(std::vector<std::string> chunks, std::size_t messages) = 0;
  // Ends a stream with status OK. Unary calls end with send().
  virtual void finish() = 0;
  virtual void fail(const Error& error) = 0;
  // Like fail(), but also runs the on_cancelled callback and withdraws the call's proposal.
  void end(const Error& error) {
    const boost::intrusive_ptr<Call> self{this};
    const auto cancel = take_cancelled();
    fail(error);
    if (cancel) cancel();
    withdraw_proposal();
  }

  // Call right after proposing for this call: the proposal then ends with the call.
  void own_last_proposal(replica::Replica& replica);
  // If the proposal has not left this member yet, it fails and never will.
  void withdraw_proposal();

  // False once the call has ended or the client is gone.
  [[nodiscard]] virtual bool is_open() const = 0;
  // While this is true, a stream should pause until its on_writable callback runs.
  [[nodiscard]] virtual bool is_backlogged() const = 0;
  [[nodiscard]] virtual std::size_t unsent_bytes() const = 0;
  [[nodiscard]] virtual net::TimerWheel& timers() = 0;
  [[nodiscard]] virtual net::Holder& holder() const = 0;
  // Marks a call whose response may take any length of time.
  virtual void will_last() = 0;
  virtual void mark_as_watch() {}  // see net::Exchange
  // Makes the client of a stream wait with its requests: see net::Exchange::hold_body().
  virtual void hold_requests(bool is_held) = 0;

  // A call holds one callback of each kind and drops both when it ends. The on_cancelled callback
  // runs when the client is gone or the deadline has passed; no response can be sent then.
  void on_cancelled(std::function<void()> callback) { cancelled_ = std::move(callback); }
  void on_writable(std::function<void()> callback) { writable_ = std::move(callback); }

 protected:
  // Take the callback before closing the call, and run it afterwards.
  [[nodiscard]] std::function<void()> take_cancelled() {
    return std::exchange(cancelled_, nullptr);
  }
  void notify_writable() {
    const auto writable = writable_;  // a copy, because the callback may end the call
    if (writable) writable();
  }
  // Call when the call ends. Breaks the reference cycle between the call and its callbacks.
  void close_down(const Error& end);

  CallContext context_;

 private:
  std::function<void()> cancelled_;
  std::function<void()> writable_;
  replica::Replica* replica_ = nullptr;  // null without a proposal
  RequestId proposal_;
};
using CallPtr = boost::intrusive_ptr<Call>;

// Receives the client's messages on a bidirectional stream.
class StreamHandler {
 public:
  virtual ~StreamHandler() = default;
  virtual void on_message(std::string_view message) = 0;  // the view is valid until this returns
  virtual void on_half_close() = 0;                       // the client sends no more
};

}  // namespace quorate::v3
