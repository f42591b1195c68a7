#include "server/lease/expiry_tracker.h"

#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "server/lease/lessor.h"
#include "tests/unit/common/fake_clock.h"

using quorate::FakeClock;
using quorate::LeaseId;
using quorate::lease::Due;
using quorate::lease::ExpiryOptions;
using quorate::lease::ids_by_end;
using quorate::lease::Lessor;
using quorate::lease::Renewal;

namespace {

using namespace std::chrono_literals;
using Numbers = std::vector<std::int64_t>;

Numbers numbers(const std::vector<LeaseId>& leases) {
  Numbers ids;
  for (const LeaseId lease : leases) ids.push_back(lease.value());
  return ids;
}

// A member that leads from the start. Revokes and checkpoints are applied only by the test.
struct Leader {
  FakeClock clock;
  Lessor lessor;

  explicit Leader(const ExpiryOptions& options = {}) : lessor{2, options} {
    lessor.expiry().promote(clock.now(), 0ms);
  }
  void grant(std::int64_t id, std::int64_t ttl) {
    REQUIRE(lessor.grant(LeaseId{id}, ttl, clock.now()).has_value());
  }
  void revoke(std::int64_t id) { REQUIRE(lessor.revoke(LeaseId{id}).has_value()); }
  void checkpoint(std::int64_t id, std::int64_t remaining) {
    REQUIRE(lessor.checkpoint(LeaseId{id}, remaining).has_value());
  }
  Renewal renew(std::int64_t id) { return lessor.expiry().renew(LeaseId{id}, clock.now()); }
  std::int64_t remaining(std::int64_t id) {
    return lessor.expiry().remaining(LeaseId{id}, clock.now()).value_or(-1);
  }
  Due poll(std::size_t timers_max = 1000) { return lessor.expiry().poll(clock.now(), timers_max); }
  Numbers revokes() { return numbers(poll().revokes); }
  // "id=remaining" for each checkpoint that is due.
  std::string checkpoints() {
    std::string text;
    for (const auto& [id, remaining] : poll().checkpoints) {
      text += std::to_string(id.value()) + "=" + std::to_string(remaining) + " ";
    }
    return text;
  }
};

}  // namespace

TEST_CASE("a lease expires after its TTL, and its revocation is requested once") {
  Leader leader;
  leader.grant(1, 10);
  leader.clock.advance(9999ms);
  CHECK(leader.revokes().empty());
  leader.clock.advance(1ms);
  CHECK(leader.revokes() == Numbers{1});
  CHECK(leader.revokes().empty());
  leader.clock.advance(2999ms);
  CHECK(leader.revokes().empty());
  leader.revoke(1);
  leader.clock.advance(1h);
  CHECK(leader.revokes().empty());
}

TEST_CASE("a revoke that was never applied is requested again after three seconds") {
  Leader leader;
  leader.grant(1, 10);
  leader.clock.advance(10s);
  CHECK(leader.revokes() == Numbers{1});
  leader.clock.advance(3s);
  CHECK(leader.revokes() == Numbers{1});
  leader.clock.advance(3s);
  CHECK(leader.revokes() == Numbers{1});
}

TEST_CASE("a revoke that could not be proposed is requested again at once") {
  Leader leader;
  leader.grant(1, 10);
  leader.clock.advance(10s);
  CHECK(leader.revokes() == Numbers{1});
  leader.lessor.expiry().revoke_failed(LeaseId{1});
  leader.lessor.expiry().revoke_failed(LeaseId{1});
  leader.lessor.expiry().revoke_failed(LeaseId{2});
  CHECK(leader.revokes() == Numbers{1});
  CHECK(leader.revokes().empty());
  leader.clock.advance(3s);
  CHECK(leader.revokes() == Numbers{1});
}

TEST_CASE("leases are revoked in the order of their ends, however often they were renewed") {
  Leader leader;
  leader.grant(1, 30);
  leader.grant(2, 20);
  leader.grant(3, 25);
  leader.grant(4, 20);
  leader.clock.advance(15s);
  CHECK(leader.renew(2).ttl == 20);  // now ends at 35
  leader.clock.advance(1s);
  CHECK(leader.renew(2).ttl == 20);  // at 36
  CHECK(numbers(ids_by_end(leader.lessor.ends())) == Numbers{4, 3, 1, 2});
  leader.clock.advance(1h);
  CHECK(leader.revokes() == Numbers{4, 3, 1, 2});
}

TEST_CASE("a renewal gives the whole TTL again") {
  Leader leader;
  leader.grant(1, 10);
  for (int n = 0; n < 100; ++n) {
    leader.clock.advance(9s);
    CHECK(leader.revokes().empty());
    const Renewal renewal = leader.renew(1);
    CHECK(renewal.state == Renewal::State::renewed);
    CHECK(renewal.ttl == 10);
    CHECK(!renewal.must_clear_checkpoint);
  }
  leader.clock.advance(9999ms);
  CHECK(leader.revokes().empty());
  leader.clock.advance(1ms);
  CHECK(leader.revokes() == Numbers{1});
}

TEST_CASE("an expired lease cannot be renewed, even before the tracker notices the expiry") {
  Leader leader;
  leader.grant(1, 10);
  leader.clock.advance(10s);
  CHECK(leader.renew(1).state == Renewal::State::ended);
  CHECK(leader.revokes() == Numbers{1});
  CHECK(leader.renew(1).state == Renewal::State::ended);
  CHECK(leader.remaining(1) == 0);
  leader.clock.advance(2s);
  CHECK(leader.remaining(1) == 0);
  leader.revoke(1);
  CHECK(leader.renew(1).state == Renewal::State::unknown);
  CHECK(leader.renew(1).ttl == 0);
  CHECK(leader.remaining(1) == -1);
}

TEST_CASE("the remaining time is reported in whole seconds, rounded down") {
  Leader leader;
  leader.grant(1, 100);
  CHECK(leader.remaining(1) == 100);
  leader.clock.advance(1ns);
  CHECK(leader.remaining(1) == 99);
  leader.clock.advance(99s);
  CHECK(leader.remaining(1) == 0);
}

TEST_CASE("the longest TTL neither ends nor overflows") {
  Leader leader;
  leader.clock.advance(std::chrono::hours{24} * 365 * 20);
  leader.grant(1, quorate::lease::kTtlMax);
  CHECK(leader.revokes().empty());
  CHECK(leader.remaining(1) > 8'000'000'000);
  CHECK(leader.renew(1).ttl == quorate::lease::kTtlMax);
  leader.lessor.expiry().promote(leader.clock.now(), 1s);
  CHECK(leader.revokes().empty());
}

TEST_CASE("no more revokes are in flight than allowed") {
  Leader leader{{.revokes_in_flight_max = 3}};
  for (std::int64_t id = 1; id <= 8; ++id) leader.grant(id, 10);
  leader.clock.advance(10s);
  CHECK(leader.revokes() == Numbers{1, 2, 3});
  CHECK(leader.revokes().empty());
  leader.revoke(2);
  CHECK(leader.revokes() == Numbers{4});
  leader.revoke(5);  // a client was faster
  leader.revoke(1);
  leader.revoke(3);
  CHECK(leader.revokes() == Numbers{6, 7});
  leader.clock.advance(3s);
  CHECK(leader.revokes() == Numbers{4, 6, 7});  // all three were lost and are retried
  for (const std::int64_t id : {4, 6, 7}) leader.revoke(id);
  CHECK(leader.revokes() == Numbers{8});
}

TEST_CASE("a new lease with the id of an overdue one is not revoked") {
  Leader leader{{.revokes_in_flight_max = 1}};
  leader.grant(1, 10);
  leader.grant(2, 10);
  leader.clock.advance(10s);
  CHECK(leader.revokes() == Numbers{1});
  leader.revoke(2);
  leader.grant(3, 10);
  leader.revoke(1);
  CHECK(leader.revokes().empty());
  leader.clock.advance(10s);
  CHECK(leader.revokes() == Numbers{3});
}

TEST_CASE("a poll keeps to its limit of timers, and the next poll goes on") {
  Leader leader;
  for (std::int64_t id = 1; id <= 5; ++id) leader.grant(id, 10);
  leader.clock.advance(10s);
  CHECK(numbers(leader.poll(2).revokes) == Numbers{1, 2});
  CHECK(numbers(leader.poll(2).revokes) == Numbers{3, 4});
  CHECK(numbers(leader.poll(2).revokes) == Numbers{5});
}

TEST_CASE("a new leader starts every lease anew and adds the election timeout") {
  Leader leader;
  leader.grant(1, 10);
  leader.grant(2, 1000);
  leader.clock.advance(9s);
  leader.lessor.expiry().demote();
  leader.checkpoint(2, 400);
  CHECK(!leader.lessor.expiry().is_primary());
  leader.clock.advance(1h);
  CHECK(leader.revokes().empty());
  leader.grant(3, 5);
  leader.lessor.expiry().promote(leader.clock.now(), 1500ms);
  CHECK(leader.remaining(1) == 11);
  CHECK(leader.remaining(2) == 401);
  CHECK(leader.remaining(3) == 6);
  leader.clock.advance(11499ms);
  CHECK(leader.revokes() == Numbers{3});
  leader.clock.advance(1ms);
  CHECK(leader.revokes() == Numbers{1});
}

TEST_CASE("a renewal keeps the extra time that covers the last leader's promises") {
  Leader leader;
  leader.grant(1, 10);
  leader.lessor.expiry().promote(leader.clock.now(), 5s);
  CHECK(leader.remaining(1) == 15);
  CHECK(leader.renew(1).ttl == 10);
  CHECK(leader.remaining(1) == 15);
  leader.clock.advance(10s);
  CHECK(leader.revokes().empty());
  leader.clock.advance(5s);
  CHECK(leader.revokes() == Numbers{1});
}

TEST_CASE("a leader that stepped down requests no revokes, not even for expired leases") {
  Leader leader{{.revokes_in_flight_max = 1}};
  leader.grant(1, 10);
  leader.grant(2, 10);
  leader.clock.advance(10s);
  CHECK(leader.revokes() == Numbers{1});
  leader.lessor.expiry().demote();
  leader.lessor.expiry().revoke_failed(LeaseId{1});
  leader.clock.advance(1h);
  CHECK(leader.revokes().empty());
  leader.lessor.expiry().promote(leader.clock.now(), 0ms);
  leader.clock.advance(1s);
  CHECK(leader.revokes().empty());
  CHECK(leader.renew(1).state == Renewal::State::renewed);
  leader.clock.advance(9s);
  CHECK(leader.revokes() == Numbers{2});
}

TEST_CASE("a long lease's remaining time is checkpointed every five minutes") {
  Leader leader;
  leader.grant(1, 1000);
  leader.grant(2, 300);  // no checkpoint: its TTL does not exceed the interval
  leader.clock.advance(299'999ms);
  CHECK(leader.checkpoints().empty());
  leader.clock.advance(1ms);
  CHECK(leader.checkpoints() == "1=700 ");
  CHECK(leader.checkpoints().empty());
  leader.checkpoint(1, 700);
  leader.clock.advance(299'999ms);
  CHECK(leader.checkpoints().empty());
  leader.clock.advance(1ms);
  CHECK(leader.checkpoints() == "1=400 ");
  leader.checkpoint(1, 400);
  leader.clock.advance(300s);
  CHECK(leader.checkpoints() == "1=100 ");
  leader.checkpoint(1, 100);
  leader.clock.advance(99s);
  CHECK(leader.checkpoints().empty());
  CHECK(leader.remaining(1) == 1);
  leader.clock.advance(1s);
  CHECK(leader.revokes() == Numbers{1});
}

TEST_CASE("a lost checkpoint is requested again, with the remaining time by then") {
  Leader leader;
  leader.grant(1, 1000);
  leader.clock.advance(300s);
  CHECK(leader.checkpoints() == "1=700 ");
  leader.clock.advance(2999ms);
  CHECK(leader.checkpoints().empty());
  leader.clock.advance(1ms);
  CHECK(leader.checkpoints() == "1=697 ");
}

TEST_CASE("a lease that is kept alive needs no checkpoints") {
  Leader leader;
  leader.grant(1, 1000);
  for (int n = 0; n < 20; ++n) {
    leader.clock.advance(290s);
    CHECK(leader.checkpoints().empty());
    CHECK(leader.renew(1).ttl == 1000);
  }
  leader.clock.advance(300s);
  CHECK(leader.checkpoints() == "1=700 ");
}

TEST_CASE("a renewal after a checkpoint asks to clear the checkpoint") {
  Leader leader;
  leader.grant(1, 1000);
  leader.clock.advance(300s);
  CHECK(leader.checkpoints() == "1=700 ");
  leader.checkpoint(1, 700);
  leader.clock.advance(10s);
  CHECK(leader.renew(1).must_clear_checkpoint);
  CHECK(leader.renew(1).must_clear_checkpoint);  // until the clearing is applied
  CHECK(leader.remaining(1) == 1000);
  leader.checkpoint(1, 0);
  CHECK(!leader.renew(1).must_clear_checkpoint);
  leader.clock.advance(299s);
  CHECK(leader.checkpoints().empty());
  leader.clock.advance(1s);
  CHECK(leader.checkpoints() == "1=700 ");
}

TEST_CASE("a renewal also asks to clear a checkpoint that is not applied yet") {
  Leader leader;
  leader.grant(1, 1000);
  leader.clock.advance(301s);
  REQUIRE(leader.checkpoints() == "1=699 ");
  CHECK(leader.renew(1).must_clear_checkpoint);
  leader.checkpoint(1, 699);
  CHECK(leader.renew(1).must_clear_checkpoint);
  leader.checkpoint(1, 0);
  CHECK_FALSE(leader.renew(1).must_clear_checkpoint);
}

TEST_CASE("remaining time survives one leader after the other") {
  Leader leader;
  leader.grant(1, 1000);
  leader.clock.advance(300s);
  CHECK(leader.checkpoints() == "1=700 ");
  leader.checkpoint(1, 700);
  leader.lessor.expiry().demote();
  leader.lessor.expiry().promote(leader.clock.now(), 1s);
  CHECK(leader.remaining(1) == 701);
  leader.clock.advance(301s);
  CHECK(leader.checkpoints() == "1=400 ");
  leader.checkpoint(1, 400);
  leader.lessor.expiry().demote();
  leader.lessor.expiry().promote(leader.clock.now(), 1s);
  leader.clock.advance(400'999ms);
  CHECK(leader.revokes().empty());
  leader.clock.advance(1ms);
  CHECK(leader.revokes() == Numbers{1});
}

TEST_CASE("without an interval there are no new checkpoints, but stored ones still count") {
  Leader leader{{.checkpoint_interval = 0s}};
  leader.grant(1, 1000);
  leader.clock.advance(999s);
  CHECK(leader.checkpoints().empty());
  leader.checkpoint(1, 10);
  leader.lessor.expiry().promote(leader.clock.now(), 0ms);
  CHECK(leader.remaining(1) == 10);
  CHECK(leader.renew(1).must_clear_checkpoint);
}
