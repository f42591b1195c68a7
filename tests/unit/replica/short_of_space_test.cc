// A member whose disk is slow or nearly full takes only the entries that it can store.
#include <string>

#include <doctest/doctest.h>

#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

// The append with which member 2 sends one committed put of 1,000 bytes.
raft::Message append_at(Index index) {
  raft::Message append = from_leader(raft::MessageType::append);
  append.index = index.prev();
  append.log_term = Term{2};
  append.commit = index;
  append.entries.push_back({Term{2}, index, raft::EntryType::normal,
                            foreign_put(RequestId{1}, "k", std::string(1'000, 'v'))});
  return append;
}

// Sends appends without waiting for responses, and returns the index of the last entry.
Index send_appends(HandMember& member, Index after, int count) {
  for (int i = 0; i < count; ++i) member.replica->receive(append_at(after = after.next()));
  return after;
}

HandMember::Options with_steps_of_4000_bytes(HandMember::Options options) {
  options.config.unflushed_bytes_max = std::size_t{256} * 4'000;
  return options;
}

}  // namespace

TEST_CASE("a follower with a stalled WAL holds two windows of entries, whatever the leader sends") {
  HandMember::Options options = one_of_three();
  options.config.raft.inflight_bytes_max = 10'000;
  HandMember member{options};
  follow(member);
  const Index before = member.replica->node().last_index();
  send_appends(member, before, 100);
  CHECK(member.log.waiting.size() == 10);
  member.run();
  CHECK(member.replica->applied().value() == before.value() + 20);
}

TEST_CASE("a follower that is short of space takes a window of entries in small steps") {
  HandMember member{with_steps_of_4000_bytes(one_of_three())};
  follow(member);
  member.run();
  member.log.free = 1'000'000;
  const Index before = member.replica->node().last_index();
  const Index last = send_appends(member, before, 100);
  member.run_without_backend();
  CHECK(member.replica->node().last_index().value() <= before.value() + 16);
  while (member.replica->applied() < last) member.run();  // the leader sends nothing again
  member.run();
  CHECK(member.log.released == last);
}

TEST_CASE("a follower with a full disk keeps no appends for later") {
  HandMember member{with_steps_of_4000_bytes(one_of_three())};
  follow(member);
  member.log.free = 0;
  const Index before = member.replica->node().last_index();
  send_appends(member, before, 100);
  member.log.free = 1'000'000'000;
  member.run();
  CHECK(member.replica->applied().value() <= before.value() + 16);
}

TEST_CASE("held appends give way to those that the leader sends anew") {
  HeldAppends held{1'000'000};
  for (const std::uint64_t index : {5U, 6U, 8U}) held.add(append_at(Index{index}));
  CHECK(held.take().index == Index{4});
  CHECK(held.front().commit == Index{8});  // of the append that left a gap
  raft::Message next = append_at(Index{6});
  SUBCASE("the leader repeats an entry") {}
  SUBCASE("another leader continues the log") {
    next = append_at(Index{7});
    next.term = Term{3};
  }
  held.add(next);
  CHECK(held.take() == next);
  CHECK(held.is_empty());
}

TEST_CASE("a start on a full disk replays the WAL in small steps, and compacts in between") {
  HandMember member{with_steps_of_4000_bytes(HandMember{}.options)};
  member.run();
  for (int revision = 2; revision <= 101; ++revision) {
    (void)member.put("k", std::string(1'000, 'v'));
    if (revision % 10 == 1) (void)member.compact(revision);
    member.run_without_backend();
  }
  member.log.free = 0;
  member.restart();
  member.run_without_backend();
  CHECK(member.replica->store().revision() == Revision{101});  // reads need not wait
  while (!member.backend.writes.empty()) {
    member.backend.write_one();
    REQUIRE(member.backend.rows.size() <= 11);
    member.run_without_backend();
  }
  CHECK(member.backend.rows.size() == 1);
}

TEST_CASE("a compaction that waits for a reader holds the batches back only for a while") {
  HandMember::Options options = HandMember{}.options;
  options.config.cache_bytes_max = 0;
  HandMember member{options};
  for (int i = 0; i < 1500; ++i) (void)member.put("k" + std::to_string(i), "v");
  member.run();
  Consumer slow;
  slow.is_greedy = false;
  const auto read = member.replica->reads().make_range_read(everything(), slow);
  read->start();
  member.log.free = 0;
  (void)member.compact(1000);
  member.run();
  SUBCASE("no other compaction follows") {}
  SUBCASE("the compactions behind it do not prolong the wait") {
    for (const int revision : {1100, 1200}) {
      (void)member.compact(revision);
      member.run();
    }
  }
  bool is_written = false;
  member.replica->when_written([&] { is_written = true; });
  member.run();
  CHECK_FALSE(is_written);
  member.tick(30);
  member.run();
  CHECK(is_written);
  read->cancel();
}
