#include "server/replica/core/arrivals.h"

#include <chrono>
#include <cstdint>
#include <vector>

#include <doctest/doctest.h>

#include "tests/unit/common/fake_clock.h"

namespace quorate::replica {
namespace {

// A follower whose clock begins at the Unix time 100.
struct TimedFollower {
  // Hears from the leader twice a second.
  void pass(int seconds) {
    for (int halves = 0; halves < 2 * seconds; ++halves) {
      clock.advance(std::chrono::milliseconds{500});
      hear();
    }
  }
  void hear() {
    raft::Message message;
    message.type = raft::MessageType::heartbeat;
    message.term = state.term;
    arrivals.heard(message);
  }
  void append(std::uint64_t first, const std::vector<std::uint64_t>& terms) {
    hear();
    std::vector<raft::Entry> entries(terms.size());
    for (std::size_t i = 0; i < terms.size(); ++i) {
      entries[i].index = Index{first + i};
      entries[i].term = Term{terms[i]};
    }
    arrivals.appended(entries, state);
  }
  std::int64_t take(std::uint64_t index) {
    return arrivals.take(Index{index}).value_or(mvcc::Second{}).time_since_epoch().count();
  }

  FakeClock clock{Clock::Wall{std::chrono::seconds{100}}};
  raft::HardState state{Term{2}, MemberId{}, Index{}};
  Arrivals arrivals{clock};
};

TEST_CASE("an entry has the time of its arrival, however late it is applied") {
  TimedFollower follower;
  follower.append(5, {2, 2});
  follower.pass(3);
  follower.append(7, {2});
  follower.pass(60);
  CHECK(follower.take(4) == 0);
  CHECK(follower.take(6) == 100);
  CHECK(follower.take(7) == 103);
}

TEST_CASE("an entry that arrives committed, or from an earlier term, has no time") {
  TimedFollower follower;
  follower.append(5, {1, 2});
  follower.state.commit = Index{7};
  follower.append(7, {2, 2});
  CHECK(follower.take(5) == 0);
  CHECK(follower.take(6) == 100);
  CHECK(follower.take(7) == 0);
  CHECK(follower.take(8) == 100);
}

TEST_CASE("an entry does not inherit the time of the entry that it replaces") {
  TimedFollower follower;
  follower.append(5, {2, 2, 2});
  follower.state.term = Term{4};
  follower.append(6, {3});
  CHECK(follower.take(5) == 100);
  CHECK(follower.take(6) == 0);
  CHECK(follower.take(7) == 0);
}

TEST_CASE("the entries after a leader's silence have no time, unless a new leader sends them") {
  TimedFollower follower;
  follower.hear();
  follower.clock.advance(std::chrono::seconds{10});
  follower.append(5, {2});
  follower.append(6, {2});
  follower.pass(3);
  follower.append(7, {2});
  follower.clock.advance(std::chrono::seconds{10});
  follower.state.term = Term{3};
  follower.append(8, {3});
  CHECK(follower.take(5) == 0);
  CHECK(follower.take(6) == 0);
  CHECK(follower.take(7) == 113);
  CHECK(follower.take(8) == 123);
}

}  // namespace
}  // namespace quorate::replica
