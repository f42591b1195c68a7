// The connections as an application sees them that live on another thread.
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

  // What the connections say.
  void take(MessageBatch& batch);
  // Forgets whom the turn has answered.
  void end_turn() { over_.clear(); }
  // The connections are gone.
  void cancel_all();

 private:
  class Request;
  using RequestPtr = boost::intrusive_ptr<Request>;

  void open(const MessageBatch::Message& message, MessageBatch& batch);
  void cancel(std::uint32_t number);

  Application& application_;
  TimerWheel& timers_;
  Channel& post_;
  std::vector<RequestPtr> requests_;  // by the front's number; null once the last word is said
  // Of requests whose last word was said: it may have been said in the middle of something.
  std::vector<ResponderPtr> over_;
  Headers headers_;  // of the request being opened
};

}  // namespace quorate::net
