#include "server/peer/wire/leader_wire.h"

#include <doctest/doctest.h>

#include "tests/unit/peer/from_hex.h"
#include "tests/unit/peer/peer_host.h"

using namespace quorate;
using namespace quorate::peer;
using namespace quorate::test;

TEST_CASE("the bodies are those of etcd's members") {
  // Recorded from etcd 3.5.30, for a lease of 300 seconds.
  CHECK(renewed_response(LeaseId{5}, 300) == from_hex("100518ac02"));
  CHECK(parse_renewed(from_hex("100518ac02")).value() == 300);
  CHECK(lease_question(LeaseId{5}) == from_hex("0a020805"));
  const auto asked = parse_lease_question(from_hex("0a0408051001"));
  REQUIRE(asked.has_value());
  CHECK(asked->id == LeaseId{5});
  CHECK(asked->wants_keys);
}

TEST_CASE("the leader responds to a follower's requests") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  PeerHost a{loop, town, MemberId{0xa}};
  PeerHost b{loop, town, MemberId{0xb}};
  std::optional<Result<replica::LeaseView>> lease;
  const auto look_up = [&](std::int64_t id) {
    lease.reset();
    a.transport.look_up_lease(MemberId{0xb}, LeaseId{id},
                              [&](Result<replica::LeaseView> found) { lease = std::move(found); });
    REQUIRE(loop.run_until([&] { return lease.has_value(); }));
    REQUIRE(lease->has_value());
    return **lease;
  };
  const replica::LeaseView found = look_up(7);
  CHECK(found.remaining == 42);
  CHECK(found.granted == 77);
  CHECK(!found.visit_keys);  // the follower has the keys in its own store
  CHECK_FALSE(look_up(0).remaining.has_value());

  const auto promote = [&](std::uint64_t id) {
    std::optional<std::string> refusal;
    a.transport.promote_member(MemberId{0xb}, MemberId{id},
                               [&](const Result<std::vector<membership::Member>>& members) {
                                 refusal = members ? "" : members.error().message;
                               });
    REQUIRE(loop.run_until([&] { return refusal.has_value(); }));
    return *refusal;
  };
  CHECK(promote(0xa) == "etcdserver: can only promote a learner member");
  CHECK(promote(0xd) == "etcdserver: member not found");
}
