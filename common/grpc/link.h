// A connection with the calls that run on it. Part of the channel. Thread: the loop's thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <unordered_map>

#include "common/grpc/call_state.h"
#include "common/grpc/connection.h"

namespace quorate::grpc {

class Link {
 public:
  // The connection's events, except `touched`, which the link handles itself.
  struct Events {
    Callback<void()> ready;
    Callback<void()> going_away;
    Callback<void(const Error&)> closed;
  };

  Link(EventLoop& loop, const Endpoint& endpoint, const ConnectionOptions& options, Events events);
  ~Link();

  // Opens a stream for the call. Returns false if the connection has no stream numbers left.
  bool begin(const std::shared_ptr<CallState>& call, const Metadata& fields);
  void forget(StreamNumber stream);  // its call has ended or goes elsewhere
  void flush() { connection_.flush(); }
  bool probe_if_silent(std::chrono::nanoseconds time) { return connection_.probe_if_silent(time); }
  [[nodiscard]] H2Client& h2() { return connection_.h2(); }
  [[nodiscard]] dial::Stream::Step awaited() const { return connection_.awaited(); }

  // After retire(), no more calls start on this link, and it reports only these events: the last
  // call has ended, or the connection was lost first. An event must not destroy the link at once.
  struct RetiredEvents {
    Callback<void()> drained;
    Callback<void(const Error&)> closed;
  };
  void retire(RetiredEvents events);

  // Removes and returns all calls. Use it after the connection is lost.
  using Calls = std::unordered_map<StreamNumber, std::shared_ptr<CallState>>;
  [[nodiscard]] Calls take_calls();

 private:
  void on_touched(StreamNumber stream);

  void drain_soon();

  Events events_;
  std::optional<RetiredEvents> retired_;
  Timer drained_;  // so that `drained` is called from the loop, not from the call that ended
  Calls calls_;    // shared with the handles of their callers
  Connection connection_;
};

}  // namespace quorate::grpc
