// Keep-alives at a leader that does not know the lease, or may have been deposed.
#include <doctest/doctest.h>

#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

std::shared_ptr<std::int64_t> renew(HandMember& member, std::int64_t id) {
  auto ttl = std::make_shared<std::int64_t>(-1);
  member.replica->leases().renew(LeaseId{id}, [ttl](const Result<std::int64_t>& renewed) {
    if (renewed) *ttl = *renewed;
  });
  return ttl;
}

}  // namespace

TEST_CASE("a lease that is granted is renewed, though the leader has yet to apply that") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  const auto granted = member.grant_lease(7, 10);
  member.flush();
  respond(member);
  REQUIRE(member.replica->raft_status().commit > member.replica->applied());

  // Another member has already acknowledged the grant to the client.
  const auto ttl = renew(member, 7);
  const auto unknown = renew(member, 8);
  member.tick();
  CHECK(*ttl == -1);
  for (int i = 0; i < 5; ++i) {
    member.run_without_backend();
    respond(member);
    member.tick();
  }
  CHECK(*ttl == 10);
  CHECK(*unknown == 0);
  CHECK(granted->error() == "ok");
}

TEST_CASE("a leader that stood still asks the others before it renews a lease") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  const auto granted = member.grant_lease(7, 10);
  for (int i = 0; i < 5; ++i) {
    member.run_without_backend();
    respond(member);
  }
  REQUIRE(granted->error() == "ok");
  member.tick();
  CHECK(*renew(member, 7) == 10);

  member.clock.advance(std::chrono::milliseconds{500});
  const auto ttl = renew(member, 7);
  CHECK(*ttl == -1);
  for (int i = 0; i < 5; ++i) {
    member.run_without_backend();
    respond(member);
  }
  CHECK(*ttl == 10);
}

TEST_CASE("a leader whose heartbeats get no response confirms no keep-alive") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  const auto granted = member.grant_lease(7, 10);
  const auto exchange_heartbeats = [&] {
    for (int i = 0; i < 5; ++i) {
      member.tick();
      member.run_without_backend();
      respond(member);
    }
  };
  exchange_heartbeats();
  REQUIRE(granted->error() == "ok");
  CHECK(*renew(member, 7) == 10);

  member.tick(3);
  const auto ttl = renew(member, 7);
  CHECK(*ttl == -1);
  exchange_heartbeats();
  CHECK(*ttl == 10);
  CHECK(*renew(member, 7) == 10);
}

TEST_CASE("a deposed leader does not call a lease expired that its successor has granted") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  const auto ttl = renew(member, 7);  // granted by the next leader
  for (int i = 0; i < 5; ++i) member.tick();
  CHECK(*ttl == -1);
  member.replica->stop();
}
