#include "server/lease/lessor.h"

#include <sstream>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/unit/common/fake_clock.h"

using quorate::FakeClock;
using quorate::LeaseId;
using quorate::lease::ids_by_end;
using quorate::lease::Lessor;
using quorate::lease::Record;

namespace {

using namespace std::chrono_literals;
using Ids = std::vector<LeaseId>;

}  // namespace

TEST_CASE("a hundred thousand leases that end together are revoked within a second") {
  constexpr std::int64_t kLeases = 100'000;
  FakeClock clock;
  Lessor lessor{2, {.revokes_in_flight_max = 500}};
  lessor.expiry().promote(clock.now(), 0ms);
  for (std::int64_t id = 1; id <= kLeases; ++id) {
    REQUIRE(lessor.grant(LeaseId{id}, 10, clock.now()).has_value());
  }
  clock.advance(5s);
  for (std::int64_t id = 1; id <= kLeases; ++id) {
    REQUIRE(lessor.expiry().renew(LeaseId{id}, clock.now()).ttl == 10);
  }
  clock.advance(10s);
  std::int64_t revoked = 0;
  int turns = 0;
  while (lessor.lease_table().size() > 0 && turns < 1000) {
    const auto due = lessor.expiry().poll(clock.now(), 1000);
    REQUIRE(due.revokes.size() <= 500);
    for (const LeaseId id : due.revokes) {
      REQUIRE(id == LeaseId{++revoked});
      REQUIRE(lessor.revoke(id).has_value());
    }
    ++turns;
    clock.advance(2ms);  // the time to write an entry to a slow disk
  }
  CHECK(revoked == kLeases);
  CHECK(turns <= 500);
}

TEST_CASE("members that do not lead list leases by id") {
  FakeClock clock;
  Lessor lessor{2};
  for (const std::int64_t id : {5, -4, 9}) {
    REQUIRE(lessor.grant(LeaseId{id}, 100 - id, clock.now()).has_value());
  }
  CHECK(ids_by_end(lessor.ends()) == Ids{LeaseId{-4}, LeaseId{5}, LeaseId{9}});
  lessor.expiry().promote(clock.now(), 0ms);
  CHECK(ids_by_end(lessor.ends()) == Ids{LeaseId{9}, LeaseId{5}, LeaseId{-4}});
}

TEST_CASE("a restarted member goes on with each lease's remaining time") {
  FakeClock clock;
  Lessor lessor{2};
  lessor.restore(Record{LeaseId{1}, 1000, 40});
  lessor.restore_key(LeaseId{1}, "k");
  lessor.expiry().promote(clock.now(), 1s);
  CHECK(lessor.expiry().remaining(LeaseId{1}, clock.now()) == 41);
  CHECK(lessor.lease_table().lease_of("k") == LeaseId{1});
  lessor.expiry().demote();
  lessor.clear();
  CHECK(ids_by_end(lessor.ends()).empty());
}

TEST_CASE("a dump shows the lessor's counts") {
  FakeClock clock;
  Lessor lessor{2};
  REQUIRE(lessor.grant(LeaseId{1}, 10, clock.now()).has_value());
  lessor.attachments().attach(LeaseId{1}, "k");
  lessor.expiry().promote(clock.now(), 0ms);
  clock.advance(10s);
  CHECK(lessor.expiry().poll(clock.now(), 10).revokes.size() == 1);
  std::ostringstream out;
  lessor.dump(out);
  CHECK(out.str() == "leases count=1 keys=1\nexpiry tracker primary=1 overdue=0 in_flight=1\n");
}
