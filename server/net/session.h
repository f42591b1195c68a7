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
  // A response is complete, and its client waits for nothing else. The owner may call
  // send_response() before the turn ends, even inside this call.
  virtual void has_response(Session& /*session*/) {}
  // The session is over; it is destroyed soon, not inside this call.
  virtual void finished(Session& session) = 0;
  // Returns a function that soon calls Session::shed(). Any thread may call that function.
  [[nodiscard]] virtual Shedder shedder() { return {}; }
};

class Session : public TransportUser {
 public:
  // Sends what the turn produced.
  virtual void flush() = 0;
  // Sends the pending output. Calls nothing but the transport.
  virtual void send_response() {}
  // The server stops: the connection ends when its requests have. A request that the client sent
  // before it could know of the stop is still served if it arrives within `grace`.
  virtual void drain(std::chrono::milliseconds grace) = 0;
  // Frees memory as the account asks. Transfers that have moved meanwhile stay.
  virtual void shed(Shed /*what*/) {}
  // While the server starts, the session sends nothing before its first request or send_preface().
  // A gRPC client waits for the HTTP/2 preface, so it uses other members meanwhile. A probe does
  // not wait for the preface.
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
