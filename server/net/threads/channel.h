// One way between two loops: what is said on one is heard on the other, in order.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <limits>
#include <memory>

#include "server/net/threads/message_batch.h"

namespace quorate::net {

class Loop;

// Thread: the loop of those who speak.
class Channel {
 public:
  // `hear` is called on the loop `to`; both outlive this. Who is ahead by more than
  // `ahead_bytes_max` waits: one of two ways between the same loops must do without a limit.
  Channel(Loop& to, std::function<void(MessageBatch&)> hear,
          std::size_t ahead_bytes_max = std::numeric_limits<std::size_t>::max());

  // Begins a message; what belongs to it is added to what this returns, before the next.
  MessageBatch& add(Topic topic, std::uint32_t request, std::size_t number = 0);
  // Sends what was added. To be called at the end of a turn; what has become much by then went
  // earlier, so that the other side need not wait for all of it.
  void flush();
  // The other loop has stopped: nobody waits for it from now on. Any thread.
  void stop_waiting();

 private:
  Loop& to_;
  std::function<void(MessageBatch&)> hear_;
  std::size_t ahead_bytes_max_;
  std::unique_ptr<MessageBatch> batch_ = std::make_unique<MessageBatch>();
  std::atomic<std::size_t> ahead_{0};  // bytes that were not heard yet
  std::atomic<bool> is_stopping_{false};
};

}  // namespace quorate::net
