// Messages that wait for a connection to one member. A slow or dead member does not delay the
// others: a message that does not fit is dropped, and Raft is told.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <optional>

#include "server/raft/types.h"

namespace quorate::peer {

// Heartbeats, votes and responses. They are small, and late ones can cost the leader its
// leadership.
[[nodiscard]] bool is_urgent(const raft::Message& message);
// True if the receiver may get the message twice. Raft recognises all repeated messages except
// those that a follower forwards for a client.
[[nodiscard]] bool is_idempotent(const raft::Message& message);
// The approximate size of the message on the wire.
[[nodiscard]] std::size_t size_of(const raft::Message& message);

// Urgent messages overtake the others, but starve none; within each kind the order stays.
// Thread: that of its owner.
class SendQueue {
 public:
  using Instant = std::chrono::steady_clock::time_point;
  struct Limits {
    std::size_t messages = 4096;
    // More than Raft's window, so that a slow link loses no append. One message always fits.
    std::size_t bytes = std::size_t{80} << 20;
  };

  SendQueue() = default;
  explicit SendQueue(Limits limits) : limits_{limits} {}

  // False if the message does not fit and is dropped. Urgent messages are counted separately. A
  // heartbeat replaces a queued one, because it confirms the earlier reads too.
  [[nodiscard]] bool push(raft::Message message, Instant now = {});
  // Urgent messages overtake another one only until they add up to its size. So on a saturated
  // link each kind gets half of the bytes.
  [[nodiscard]] std::optional<raft::Message> pop();
  // These pop only a message of one kind.
  [[nodiscard]] std::optional<raft::Message> pop_urgent();
  [[nodiscard]] std::optional<raft::Message> pop_other();
  // Drops the proposals that were pushed before that time. True if there were any.
  [[nodiscard]] bool drop_proposals(Instant pushed_before);
  // Changes Limits::messages, and drops the oldest messages beyond it. True if there were any.
  [[nodiscard]] bool limit_messages(std::size_t count);
  void clear();

  [[nodiscard]] bool is_empty() const { return urgent_.empty() && others_.empty(); }
  [[nodiscard]] std::size_t size() const { return urgent_.size() + others_.size(); }

 private:
  struct Waiting {
    raft::Message message;
    Instant since;
  };

  void count_out(const raft::Message& message);

  Limits limits_;
  std::deque<raft::Message> urgent_;
  std::deque<Waiting> others_;
  std::size_t bytes_ = 0;            // of others_
  std::size_t proposals_ = 0;        // in others_
  std::size_t overtaken_bytes_ = 0;  // since the last of others_ was popped
};

}  // namespace quorate::peer
