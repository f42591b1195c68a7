// One connection once its protocol is known.
#pragma once

#include <chrono>
#include <cstdint>

#include "server/net/transport.h"

namespace quorate::net {

class Session;

// What sessions need from the port that owns them.
class SessionOwner {
 public:
  virtual ~SessionOwner() = default;
  // There is output: flush() is called once at the end of this turn.
  virtual void will_flush(Session& session) = 0;
  // An answer is complete, and its client waits for nothing else: send_response() may be called
  // before the turn ends, even inside this call.
  virtual void has_response(Session& /*session*/) {}
  // The session is over; it is destroyed soon, not inside this call.
  virtual void finished(Session& session) = 0;
};

class Session : public TransportUser {
 public:
  // Sends what the turn produced.
  virtual void flush() = 0;
  // Sends what waits, and calls nothing but the transport.
  virtual void send_response() {}
  // The server stops: the connection ends when its requests have. A request that the client sent
  // before it could know of the stop is still served if it arrives within `grace`.
  virtual void drain(std::chrono::milliseconds grace) = 0;
  // The server is starting: the session sends nothing before its first request, or before greet().
  // A gRPC client waits for the greeting of HTTP/2 and so uses other members meanwhile. A probe
  // does not wait for it.
  virtual void delay_preface() {}
  virtual void send_preface() {}
  void mark_dirty(SessionOwner& owner) {
    if (is_dirty_) return;
    is_dirty_ = true;
    owner.will_flush(*this);
  }
  void clear_dirty() { is_dirty_ = false; }

 private:
  bool is_dirty_ = false;
};

}  // namespace quorate::net
