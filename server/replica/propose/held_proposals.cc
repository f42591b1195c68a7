#include "server/replica/propose/held_proposals.h"

#include <utility>

#include "server/raft/entry_log.h"

namespace quorate::replica {

void HeldProposals::add(raft::Message message, Clock::Steady deadline) {
  if (bytes_ >= bytes_max_) return;
  const std::size_t bytes = sizeof(Held) + raft::cost_bytes(message.entries);
  bytes_ += bytes;
  held_.push_back({std::move(message), deadline, bytes});
}

void HeldProposals::drop_expired(Clock::Steady now) {
  for (; !held_.empty() && held_.front().deadline <= now; held_.pop_front()) {
    bytes_ -= held_.front().bytes;
  }
}

std::vector<raft::Message> HeldProposals::take_all() {
  std::vector<raft::Message> messages;
  messages.reserve(held_.size());
  for (Held& each : held_) messages.push_back(std::move(each.message));
  held_.clear();
  bytes_ = 0;
  return messages;
}

}  // namespace quorate::replica
