#include "server/replica/base/entry_time.h"

#include <doctest/doctest.h>

#include "tests/unit/replica/three_members.h"

namespace quorate::replica::testing {
namespace {

SharedBytes put_made_at(Clock::Wall time) {
  return with_entry_time(foreign_put(RequestId{7}, "k", "v").view(), time);
}

struct MarkingFollower : HandMember {
  MarkingFollower() : HandMember{marking()} {
    follow(*this);
    tick();
    run();
  }
  static Options marking() {
    Options marking = one_of_three();
    marking.config.marks_entries = true;
    return marking;
  }
};

TEST_CASE("a parser that does not know an entry's time finds the same request") {
  const Clock::Wall time{std::chrono::nanoseconds{1'798'117'541'123'456'789}};
  const SharedBytes data = put_made_at(time);
  CHECK(entry_time(data.view()) == time);
  etcdserverpb::InternalRaftRequest parsed;
  REQUIRE(parsed.ParseFromString(std::string{data.view()}));
  parsed.mutable_header()->DiscardUnknownFields();
  CHECK(parsed.SerializeAsString() == without_entry_time(data.view()));
  CHECK(decode_command(data)->header.id == RequestId{7});
}

TEST_CASE("a value that looks like a time is not one") {
  etcdserverpb::InternalRaftRequest request;
  request.mutable_put()->set_value(std::string{put_made_at({}).view()});
  CHECK(!entry_time(request.SerializeAsString()));
}

TEST_CASE("a leader gives its own time to forwarded proposals, except to those without one") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  const SharedBytes untimed = foreign_put(RequestId{8}, "k", "v");
  raft::Message message = from_leader(raft::MessageType::propose, 3, 0);
  message.entries.push_back({.data = untimed});
  message.entries.push_back({.data = put_made_at(member.clock.wall() - std::chrono::hours{1})});
  member.replica->receive(message);
  member.run();
  const auto& entries = member.log.disk.entries;
  CHECK(entries[entries.size() - 2].data == untimed);
  CHECK(entries.back().data == put_made_at(member.clock.wall()));
}

TEST_CASE("a follower recognises its proposal under the leader's time") {
  HandMember member{one_of_three()};
  follow(member);
  const auto put = member.put("k", "v");
  member.run();
  const SharedBytes sent = take_forwarded(member).at(0);
  CHECK(entry_time(sent.view()) == member.clock.wall());
  const Clock::Wall later = member.clock.wall() + std::chrono::hours{1};
  send_entries(member, {with_entry_time(without_entry_time(sent.view()), later)});
  CHECK(put->error() == "ok");
}

TEST_CASE("a member that sees an entry arrive does not trust a leader's clock that is behind") {
  MarkingFollower member;
  const Clock::Wall arrived = member.clock.wall();
  raft::Message append = from_leader(raft::MessageType::append);
  append.commit = append.index = member.replica->node().last_index();
  append.log_term = Term{2};
  append.entries.push_back({Term{2}, append.index.next(), raft::EntryType::normal,
                            put_made_at(arrived - std::chrono::minutes{2})});
  member.replica->receive(append);
  member.run();
  member.clock.advance(std::chrono::seconds{5});
  send_entries(member, {});  // commits it
  member.tick();
  member.run_without_backend();
  REQUIRE(member.backend.writes.size() == 1);
  CHECK(std::chrono::floor<std::chrono::seconds>(member.backend.writes.front().batch.time) ==
        std::chrono::floor<std::chrono::seconds>(arrived));
}

TEST_CASE("a member that catches up divides its batches by the times of the entries") {
  MarkingFollower member;
  const Clock::Wall begin = std::chrono::ceil<std::chrono::seconds>(member.clock.wall());
  member.clock.advance(std::chrono::minutes{1});
  std::vector<SharedBytes> commands;
  for (const int ms : {0, 90, 110, 105, 990, 1000, 3'600'000}) {
    commands.push_back(put_made_at(begin + std::chrono::milliseconds{ms}));
  }
  send_entries(member, commands);
  member.tick();
  member.run_without_backend();
  std::vector<std::int64_t> ends;
  for (const auto& write : member.backend.writes) {
    ends.push_back((write.batch.time - begin) / std::chrono::milliseconds{1});
  }
  const std::int64_t now = (member.clock.wall() - begin) / std::chrono::milliseconds{1};
  CHECK(ends == std::vector<std::int64_t>{90, 110, 990, 1000, now});
}

}  // namespace
}  // namespace quorate::replica::testing
