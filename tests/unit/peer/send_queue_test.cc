#include "server/peer/base/send_queue.h"

#include <chrono>

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::peer;
using quorate::raft::MessageType;

namespace {

raft::Message numbered(MessageType type, std::uint64_t index, std::size_t bytes = 0) {
  raft::Message out{.type = type, .index = Index{index}};
  if (bytes > 0) out.entries.push_back({.data = SharedBytes{std::string(bytes, 'x')}});
  return out;
}

std::vector<std::uint64_t> drained(SendQueue& queue) {
  std::vector<std::uint64_t> out;
  while (const auto message = queue.pop()) out.push_back(message->index.value());
  return out;
}

}  // namespace

TEST_CASE("heartbeats overtake large messages, and each kind keeps its order") {
  SendQueue queue;
  CHECK(queue.push(numbered(MessageType::append, 1, 1 << 20)));
  CHECK(queue.push(numbered(MessageType::propose, 2, 1 << 20)));
  CHECK(queue.push(numbered(MessageType::heartbeat, 3)));
  CHECK(queue.push(numbered(MessageType::vote_response, 4)));
  CHECK(drained(queue) == std::vector<std::uint64_t>{3, 4, 1, 2});
  CHECK(queue.is_empty());
}

TEST_CASE("while both kinds keep coming, each gets half of the bytes") {
  for (const MessageType other : {MessageType::append, MessageType::propose}) {
    for (const std::size_t entry_bytes : {0UL, 1000UL, 30'000UL}) {
      SendQueue queue;
      REQUIRE(queue.push(numbered(MessageType::read_index, 1)));
      REQUIRE(queue.push(numbered(other, 2, entry_bytes)));
      std::size_t all_bytes = 0;
      std::size_t urgent_bytes = 0;
      while (all_bytes < 1'000'000) {
        const raft::Message message = queue.pop().value();
        all_bytes += size_of(message);
        if (is_urgent(message)) urgent_bytes += size_of(message);
        (void)queue.push(message);
      }
      CHECK(urgent_bytes > all_bytes * 45 / 100);
      CHECK(urgent_bytes < all_bytes * 55 / 100);
    }
  }
}

TEST_CASE("a heartbeat takes the place of a queued one") {
  SendQueue queue{{.messages = 2}};
  CHECK(queue.push(numbered(MessageType::heartbeat, 1)));
  CHECK(queue.push(numbered(MessageType::vote_response, 2)));
  CHECK(queue.push(numbered(MessageType::heartbeat, 3)));
  CHECK(drained(queue) == std::vector<std::uint64_t>{3, 2});
}

TEST_CASE("the queue for a slow member is bounded, and urgent messages have their own limit") {
  SendQueue queue{{.messages = 3, .bytes = 1000}};
  CHECK(queue.push(numbered(MessageType::append, 1, 5000)));  // the first may have any size
  CHECK_FALSE(queue.push(numbered(MessageType::append, 2)));
  CHECK(queue.push(numbered(MessageType::heartbeat, 3)));
  CHECK(queue.pop()->index == Index{3});
  CHECK(queue.pop()->index == Index{1});
  for (std::uint64_t i = 1; i <= 3; ++i) {
    CHECK(queue.push(numbered(MessageType::append, i)));
    CHECK(queue.push(numbered(MessageType::append_response, 10 + i)));
  }
  CHECK_FALSE(queue.push(numbered(MessageType::append, 4)));
  CHECK_FALSE(queue.push(numbered(MessageType::heartbeat, 14)));
  CHECK(queue.size() == 6);
  CHECK(drained(queue) == std::vector<std::uint64_t>{11, 1, 12, 2, 13, 3});
  CHECK(queue.push(numbered(MessageType::append, 5, 500)));  // there is space again
  queue.clear();
  CHECK(queue.push(numbered(MessageType::append, 6, 900)));
}

TEST_CASE("old proposals are dropped and free their space, and all other messages stay") {
  const auto second = [](int count) { return SendQueue::Instant{std::chrono::seconds{count}}; };
  SendQueue queue{{.messages = 10, .bytes = 2000}};
  CHECK(queue.push(numbered(MessageType::append, 1), second(1)));
  CHECK(queue.push(numbered(MessageType::propose, 2, 1200), second(1)));
  CHECK(queue.push(numbered(MessageType::heartbeat, 3), second(1)));
  CHECK(queue.push(numbered(MessageType::propose, 4), second(3)));
  CHECK_FALSE(queue.drop_proposals(second(1)));
  CHECK(queue.drop_proposals(second(2)));
  CHECK(queue.push(numbered(MessageType::propose, 5, 1200), second(4)));
  CHECK(drained(queue) == std::vector<std::uint64_t>{3, 1, 4, 5});
  CHECK_FALSE(queue.drop_proposals(second(9)));
}

TEST_CASE("a lower limit drops the oldest messages of each kind") {
  SendQueue queue;
  for (std::uint64_t i = 1; i <= 3; ++i) {
    CHECK(queue.push(numbered(MessageType::propose, i)));
    CHECK(queue.push(numbered(MessageType::append_response, 10 + i)));
  }
  CHECK_FALSE(queue.limit_messages(3));
  CHECK(queue.limit_messages(1));
  CHECK_FALSE(queue.push(numbered(MessageType::propose, 4)));
  CHECK(drained(queue) == std::vector<std::uint64_t>{13, 3});
}
