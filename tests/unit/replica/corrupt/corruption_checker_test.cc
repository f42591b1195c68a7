// The corruption check: a leader asks the other members for the hashes of their histories.
#include <doctest/doctest.h>

#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

// A leader of three that has compacted and has asked both followers for their hashes.
class Comparing {
 public:
  Comparing() : member{options()} {
    lead_and_respond(member);
    member.put("a", "1");
    member.put("a", "2");
    settle();
    const auto compacted = member.compact(2);
    settle();
    REQUIRE(compacted->error() == "ok");
    pass(12);
    own = member.replica->compaction_hashes().newest().value();
    REQUIRE(own.at == Revision{2});
    REQUIRE(member.peers.hasher.size() == 2);
    CHECK(member.peers.hasher[0].at == own.at);
  }

  void respond_with_hash(std::size_t place, std::uint32_t value, Revision compacted) {
    member.peers.hasher[place].done(KvHash{own.at, compacted, Revision{3}, value});
  }
  // The followers respond meanwhile, or this member would lose its leadership.
  void pass(int ticks) {
    for (; ticks > 0; --ticks) {
      member.tick();
      respond(member);
    }
  }
  void settle() {
    for (int i = 0; i < 5; ++i) {
      member.run();
      respond(member);
    }
  }
  std::vector<Alarm> alarms() {
    settle();
    return member.replica->state().alarms().list(etcdserverpb::CORRUPT);
  }

  HandMember member;
  CompactionHash own;

 private:
  static HandMember::Options options() {
    HandMember::Options options = one_of_three();
    options.config.hash_check_ticks = 10;
    return options;
  }
};

}  // namespace

TEST_CASE("members that agree raise no alarm, and are asked once for each compaction") {
  Comparing comparing;
  comparing.respond_with_hash(0, comparing.own.value, comparing.own.before);
  comparing.respond_with_hash(1, comparing.own.value, comparing.own.before);
  comparing.pass(30);
  CHECK(comparing.alarms().empty());
  CHECK(comparing.member.peers.hasher.size() == 2);
}

TEST_CASE("a member that differs from the others is named by an alarm") {
  Comparing comparing;
  comparing.respond_with_hash(0, comparing.own.value, comparing.own.before);
  comparing.respond_with_hash(1, comparing.own.value + 1, comparing.own.before);
  CHECK(comparing.alarms() == std::vector{Alarm{etcdserverpb::CORRUPT, MemberId{3}}});
}

TEST_CASE("if all members differ, the alarm names no member") {
  Comparing comparing;
  comparing.respond_with_hash(0, comparing.own.value + 1, comparing.own.before);
  comparing.respond_with_hash(1, comparing.own.value + 2, comparing.own.before);
  CHECK(comparing.alarms() == std::vector{Alarm{etcdserverpb::CORRUPT, MemberId{}}});
}

TEST_CASE("a member that has compacted something else is not compared") {
  Comparing comparing;
  comparing.respond_with_hash(0, comparing.own.value, comparing.own.before);
  comparing.respond_with_hash(1, comparing.own.value + 1, Revision{1});
  comparing.pass(100);
  CHECK(comparing.alarms().empty());
  CHECK(comparing.member.peers.hasher.size() == 2);  // and not asked again for this compaction
}

TEST_CASE("after a member has skipped a compaction, the next check compares sums") {
  Comparing comparing;
  comparing.respond_with_hash(0, comparing.own.value, comparing.own.before);
  comparing.member.peers.hasher[1].done(etcd_error::kCompacted());
  comparing.member.compact(3);
  comparing.settle();
  comparing.pass(10);
  REQUIRE(comparing.member.peers.hasher.size() == 4);
  CHECK(comparing.member.peers.hasher[3].kind == HashKind::sum);
  CHECK(comparing.member.peers.hasher[3].compacted == Revision{3});
}

TEST_CASE("the whole history is compared when that is asked for") {
  HandMember::Options options = one_of_three();
  options.config.corrupt_check_ticks = 10;
  HandMember member{options};
  lead_and_respond(member);
  for (int tick = 0; tick < 30 && member.peers.hasher.empty(); ++tick) {
    member.tick();
    member.run();
    respond(member);
  }
  REQUIRE(member.peers.hasher.size() == 2);
  CHECK(member.peers.hasher[0].at == Revision{1});
}

TEST_CASE("a member has the same hash of a revision before and after its compaction") {
  HandMember member;
  member.run();
  for (const char* value : {"1", "2", "3"}) member.put("a", value);
  member.run();
  const auto hash_at = [&](std::int64_t revision) {
    std::optional<KvHash> found;
    member.replica->hash_kv({.at = Revision{revision}},
                            [&](const Result<KvHash>& hash) { found = hash.value(); });
    member.run();
    return found.value();
  };
  const KvHash before = hash_at(3);
  CHECK(before.newest == Revision{4});
  member.compact(3);
  member.run();
  const KvHash after = hash_at(3);
  CHECK(after.value == before.value);
  CHECK(after.compacted == before.compacted);
}
