#include "server/membership/undialable_leader.h"

#include <algorithm>
#include <functional>

#include <doctest/doctest.h>

using namespace quorate;
using namespace std::chrono_literals;
using membership::UndialableLeader;

namespace {

// Voters with the numbers from 0 on. Voter 0 leads at first.
struct DialingVoters {
  explicit DialingVoters(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) rules.emplace_back(MemberId{i + 1}, 1s);
  }

  [[nodiscard]] UndialableLeader::Facts facts_of(std::size_t me) const {
    UndialableLeader::Facts facts{MemberId{leader + 1}, term, can_lead};
    for (std::size_t other = 0; other < rules.size(); ++other) {
      if (other == me) continue;
      facts.voters.push_back({MemberId{other + 1}, has_old_streams || dials(me, other),
                              has_old_streams || dials(other, me), !dials(me, other)});
    }
    return facts;
  }
  // Returns the number of transfers that were attempted.
  int run(std::chrono::seconds time) {
    int attempts = 0;
    for (const auto end = now + time; now < end; now += 500ms) {
      for (std::size_t me = 0; me < rules.size(); ++me) {
        const auto facts = facts_of(me);
        if (!rules[me].must_move(facts, now)) continue;
        ++attempts;
        if (do_transfers_fail) continue;
        const auto heir = std::ranges::find_if(facts.voters, &UndialableLeader::Link::has_outgoing);
        leader = me == leader ? heir->id.value() - 1 : me;
        term = term.next();
      }
    }
    return attempts;
  }

  std::vector<UndialableLeader> rules;
  std::function<bool(std::size_t, std::size_t)> dials = [](auto, auto to) { return to != 0; };
  bool has_old_streams = false;
  bool can_lead = true;
  bool do_transfers_fail = false;
  std::size_t leader = 0;
  Term term{1};
  Clock::Steady now{};
};

}  // namespace

TEST_CASE("the leadership moves at most twice, whichever of four voters can dial each other") {
  for (unsigned links = 0; links < 1U << 12; ++links) {
    CAPTURE(links);
    DialingVoters voters{4};
    voters.dials = [links](auto from, auto to) {
      return ((links >> (3 * from + to - (to > from ? 1 : 0))) & 1) != 0;
    };
    const bool is_dialed_by_all = voters.dials(1, 0) && voters.dials(2, 0) && voters.dials(3, 0);
    REQUIRE(voters.run(15s) <= (is_dialed_by_all ? 0 : 2));
  }
}

TEST_CASE("a voter that cannot dial the leader takes over, but only if it can lead") {
  DialingVoters voters{3};
  voters.dials = [](auto from, auto) { return from != 2; };
  voters.can_lead = false;
  CHECK(voters.run(5min) == 0);
  voters.can_lead = true;
  CHECK(voters.run(5min) == 1);
  CHECK(voters.leader == 2);
}

TEST_CASE("a leader stays if the voters cannot dial it only for a moment") {
  DialingVoters voters{3};
  for (int second = 0; second < 20; ++second) {
    voters.dials = [second](auto, auto to) { return to != 0 || second % 2 == 0; };
    CHECK(voters.run(1s) == 0);
  }
}

TEST_CASE("an undialable leader repeats a failed transfer once a minute") {
  DialingVoters voters{3};
  voters.can_lead = false;
  voters.do_transfers_fail = true;
  CHECK(voters.run(3min) == 3);
}

TEST_CASE("the leadership comes to rest if only old streams connect the voters") {
  DialingVoters voters{3};
  voters.has_old_streams = true;
  SUBCASE("one voter can be dialed") {
    voters.dials = [](auto, auto to) { return to == 2; };
    voters.run(1min);
    CHECK(voters.leader == 2);
  }
  SUBCASE("none can") {
    voters.dials = [](auto, auto) { return false; };
    CHECK(voters.run(1min) <= 6);
  }
  CHECK(voters.run(10min) == 0);
}
