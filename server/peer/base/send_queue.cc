#include "server/peer/base/send_queue.h"

#include <algorithm>
#include <utility>

#include "common/ensure.h"
#include "server/raft/entry_log.h"

namespace quorate::peer {

bool is_urgent(const raft::Message& message) {
  using raft::MessageType;
  return message.type != MessageType::append && message.type != MessageType::propose &&
         message.type != MessageType::snapshot;
}

bool is_idempotent(const raft::Message& message) {
  return message.type != raft::MessageType::propose &&
         message.type != raft::MessageType::transfer_leader;
}

std::size_t size_of(const raft::Message& message) {
  constexpr std::size_t kFixedBytes = 64;
  return kFixedBytes + message.context.size() + raft::cost_bytes(message.entries);
}

bool SendQueue::push(raft::Message message, Instant now) {
  if (message.type == raft::MessageType::heartbeat) {
    const auto queued = std::ranges::find(urgent_, message.type, &raft::Message::type);
    if (queued != urgent_.end()) {
      *queued = std::move(message);
      return true;
    }
  }
  if (is_urgent(message)) {
    if (urgent_.size() >= limits_.messages) return false;
    urgent_.push_back(std::move(message));
    return true;
  }
  const std::size_t bytes = size_of(message);
  const bool has_capacity =
      others_.empty() || (others_.size() < limits_.messages && bytes_ + bytes <= limits_.bytes);
  if (!has_capacity) return false;
  bytes_ += bytes;
  if (message.type == raft::MessageType::propose) ++proposals_;
  others_.push_back({std::move(message), now});
  return true;
}

std::optional<raft::Message> SendQueue::pop_urgent() {
  if (urgent_.empty()) return {};
  std::optional<raft::Message> message{std::move(urgent_.front())};
  urgent_.pop_front();
  return message;
}

std::optional<raft::Message> SendQueue::pop() {
  if (others_.empty()) return pop_urgent();
  if (urgent_.empty() || overtaken_bytes_ >= size_of(others_.front().message)) return pop_other();
  overtaken_bytes_ += size_of(urgent_.front());
  return pop_urgent();
}

std::optional<raft::Message> SendQueue::pop_other() {
  if (others_.empty()) return {};
  std::optional<raft::Message> message{std::move(others_.front().message)};
  others_.pop_front();
  overtaken_bytes_ = 0;
  count_out(*message);
  ENSURE(others_.empty() == (bytes_ == 0));
  return message;
}

bool SendQueue::drop_proposals(Instant pushed_before) {
  ENSURE(proposals_ <= others_.size());
  if (proposals_ == 0 || others_.front().since >= pushed_before) return false;
  const auto is_dropped = [&](const Waiting& each) {
    return each.message.type == raft::MessageType::propose && each.since < pushed_before;
  };
  for (const Waiting& each : others_) {
    if (is_dropped(each)) count_out(each.message);
  }
  return std::erase_if(others_, is_dropped) > 0;
}

bool SendQueue::limit_messages(std::size_t count) {
  const std::size_t before = size();
  limits_.messages = count;
  while (urgent_.size() > count) urgent_.pop_front();
  for (; others_.size() > count; others_.pop_front()) count_out(others_.front().message);
  return size() < before;
}

void SendQueue::count_out(const raft::Message& message) {
  const std::size_t bytes = size_of(message);
  ENSURE(bytes <= bytes_);
  bytes_ -= bytes;
  if (message.type != raft::MessageType::propose) return;
  ENSURE(proposals_ > 0);
  --proposals_;
}

void SendQueue::clear() {
  urgent_.clear();
  others_.clear();
  bytes_ = 0;
  proposals_ = 0;
  overtaken_bytes_ = 0;
}

}  // namespace quorate::peer
