// Which entries a leader keeps for a follower that does not respond.
#include <algorithm>
#include <string>

#include <doctest/doctest.h>

#include "server/replica/apply/cluster_keys.h"
#include "tests/unit/replica/three_members.h"

namespace quorate::replica::testing {
namespace {

// Member 1 leads, and member 2 responds to it. Member 3 responds only while it `is_present`.
struct Absence {
  static constexpr MemberId kThird{3};
  static constexpr std::int64_t kStoreBytes = 600'000'000;

  explicit Absence(const HandMember::Options& options = one_of_three()) : member{options} {
    member.log.has_space = true;
    member.backend.size.used_bytes = kStoreBytes;
    lead_and_respond(member);
  }

  [[nodiscard]] const raft::Node& node() const { return member.replica->node(); }

  void start_third() {
    membership::Member third;
    third.id = kThird;
    third.name = "three";
    third.client_urls = {"http://three:2379"};
    member.replica->proposer().publish(
        publication(third), [](const Command&, const Result<Applied>&) {}, Repeat::freely);
    pass(1);
  }

  void stop_third() {
    is_present = false;
    last_of_third = node().last_index();
    member.replica->unreachable(kThird);
    pass(10);
  }

  // Each round is three ticks or more.
  void pass(int rounds, int puts_per_round = 0, std::size_t value_bytes = 1) {
    for (; rounds > 0; --rounds) {
      for (int i = 0; i < puts_per_round; ++i) member.put("key", std::string(value_bytes, 'v'));
      for (int i = 0; i < 3; ++i) {
        member.run();
        exchange();
      }
    }
  }

  void pass_ticks(int ticks) {
    for (; ticks > 0; --ticks) {
      member.tick();
      exchange();
    }
  }

  void exchange() {
    std::erase_if(member.peers.sent, [&](auto& each) { return each.to == kThird && !is_present; });
    respond(member);
  }

  // Twice as many entries as the memory keeps.
  void write_past_the_memory() {
    pass(20, 500);
    REQUIRE(node().first_index() > last_of_third.next());
    REQUIRE(node().last_index().value() - node().first_index().value() < 7000);
  }

  [[nodiscard]] bool keeps_entries() const {
    const bool has_entries = node().stored_start() <= last_of_third;
    REQUIRE(has_entries == (member.log.kept_after && *member.log.kept_after <= last_of_third));
    return has_entries;
  }

  HandMember member;
  bool is_present = true;
  Index last_of_third;
};

struct StoppedThird : Absence {
  explicit StoppedThird(const HandMember::Options& options = one_of_three()) : Absence{options} {
    start_third();
    stop_third();
    write_past_the_memory();
  }
};

TEST_CASE_FIXTURE(StoppedThird, "a silent follower's entries stay on the disk for ten minutes") {
  pass_ticks(5800);
  CHECK(keeps_entries());
  pass_ticks(200);
  CHECK_FALSE(keeps_entries());
}

TEST_CASE_FIXTURE(StoppedThird, "a silent follower's entries go once a snapshot is quicker") {
  SUBCASE("large values") {
    member.backend.size.used_bytes = 50'000'000;
    pass(1, 1);
    REQUIRE(keeps_entries());
    pass(30, 1, 1'000'000);
  }
  SUBCASE("short entries that make large rows") {
    member.backend.size.used_bytes = 50'000'000;
    pass(1, 1, 1'000'000);
    REQUIRE(keeps_entries());
    etcdserverpb::PutRequest again;
    again.set_key("key");
    again.set_ignore_value(true);
    for (int i = 0; i < 15; ++i) member.put(again);
    pass(2);
  }
  SUBCASE("many small entries, in a store a hundred times their size") {
    member.backend.size.used_bytes = 5'000'000;
    pass(1, 1);
  }
  CHECK_FALSE(keeps_entries());
}

TEST_CASE_FIXTURE(StoppedThird, "a silent follower's entries take only spare space") {
  member.log.free = 2 * kStoreBytes;
  pass(1);
  REQUIRE(keeps_entries());
  member.log.free = kStoreBytes + 256'000'000;  // where the alert begins
  pass(1);
  CHECK_FALSE(keeps_entries());

  // The later entries are of no use without the dropped ones.
  member.log.free = 2 * kStoreBytes;
  write_past_the_memory();
  CHECK_FALSE(member.log.kept_after.has_value());
}

TEST_CASE_FIXTURE(Absence, "a new leader keeps entries for a member that it has not heard") {
  start_third();
  pass(4, 500);
  is_present = false;
  last_of_third = node().last_index();
  member.restart();
  for (int i = 0; i < 100 && node().role() != raft::Role::leader; ++i) pass(1);
  REQUIRE(node().progress().back().match == Index{});
  write_past_the_memory();
  CHECK(keeps_entries());
}

TEST_CASE_FIXTURE(Absence, "a member that has never started gets no entries kept") {
  stop_third();
  write_past_the_memory();
  CHECK_FALSE(keeps_entries());
}

TEST_CASE("a silent follower gets no entries kept with few catch-up entries") {
  HandMember::Options options = one_of_three();
  options.config.catchup_entries = 4999;
  CHECK_FALSE(StoppedThird{options}.keeps_entries());
}

}  // namespace
}  // namespace quorate::replica::testing
