// Stands in for connections that run on another thread. See relay_front.h.
#pragma once

#include <cstdint>
#include <vector>

#include "server/net/http.h"
#include "server/net/threads/channel.h"

namespace quorate::net {

// Thread: the application's loop.
class RelayBack {
 public:
  RelayBack(Application& application, TimerWheel& timers, Channel& to_connections);
  ~RelayBack();

  // Passes the messages of the connections to the application.
  void take(MessageBatch& batch);
  // Releases the responders of the requests that ended in this turn.
  void end_turn() { over_.clear(); }
  // Cancels all requests. Call when the connections are gone.
  void cancel_all();

 private:
  class Request;
  using RequestPtr = boost::intrusive_ptr<Request>;

  void open(const MessageBatch::Message& message, MessageBatch& batch);

  Application& application_;
  TimerWheel& timers_;
  Channel& post_;
  std::vector<RequestPtr> requests_;  // by RelayFront's number; null once ended
  // The responders of ended requests live until the end of the turn: they may still be running.
  std::vector<ResponderPtr> over_;
  Headers headers_;  // of the request being opened
};

}  // namespace quorate::net
