// A one-way channel that carries messages from one loop to another, in order.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <limits>
#include <memory>

#include "server/net/threads/message_batch.h"

namespace quorate::net {

class Loop;

// Thread: the sending loop.
class Channel {
 public:
  // `hear` is called on the loop `to`, which must outlive the channel. The sender blocks while more
  // than `ahead_bytes_max` are undelivered. Of two opposite channels only one may have this limit,
  // or both loops could block.
  Channel(Loop& to, std::function<void(MessageBatch&)> hear,
          std::size_t ahead_bytes_max = std::numeric_limits<std::size_t>::max());

  // Begins a message. Add its texts and its chunk to the returned batch before the next add().
  MessageBatch& add(Topic topic, std::uint32_t request, std::size_t number = 0);
  // Sends the added messages. Call at the end of every turn. add() sends a full batch earlier, so
  // that the receiver need not wait for the whole turn.
  void flush();
  // Call when the receiving loop has stopped: flush() no longer blocks. Any thread.
  void stop_waiting();

 private:
  Loop& to_;
  std::function<void(MessageBatch&)> hear_;
  std::size_t ahead_bytes_max_;
  std::unique_ptr<MessageBatch> batch_ = std::make_unique<MessageBatch>();
  std::atomic<std::size_t> ahead_{0};  // bytes that the receiver has not processed yet
  std::atomic<bool> is_stopping_{false};
};

}  // namespace quorate::net
