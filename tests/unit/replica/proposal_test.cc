// When a member forwards a proposal, and when it must never do so.
#include <doctest/doctest.h>

#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;
using raft::MessageType;

namespace {

// Makes the member follow a leader and then lose it.
void lose_leader(HandMember& member) {
  follow(member);
  member.tick(20);
  REQUIRE(member.replica->raft_status().leader == MemberId{});
}

std::vector<SharedBytes> forwarded_to_next_leader(HandMember& member) {
  member.replica->receive(from_leader(MessageType::heartbeat, 3, 9));
  member.run();
  return take_forwarded(member);
}

raft::Message forwarded_put(std::string_view key) {
  raft::Message message = from_leader(MessageType::propose, 3, 0);
  message.entries.push_back({.data = foreign_put(RequestId{7}, key, "v")});
  return message;
}

}  // namespace

TEST_CASE("a proposal waits for a leader") {
  HandMember member{one_of_three()};
  lose_leader(member);
  const auto put = member.put("k", "v");
  member.tick(20);
  CHECK(forwarded_to_next_leader(member).size() == 1);
  CHECK(put->times == 0);
}

TEST_CASE("a proposal whose caller no longer waits never leaves") {
  HandMember member{one_of_three()};
  lose_leader(member);
  const auto put = member.put("k", "old");
  std::string error = "etcdserver: request timed out";
  SUBCASE("the deadline has passed") {
    member.tick(30);
  }
  SUBCASE("the deadline passed while the process was paused") {
    member.clock.advance(std::chrono::seconds{3});
  }
  SUBCASE("its caller has gone") {
    member.replica->proposer().withdraw(member.replica->proposer().last_proposed());
    error = "etcdserver: request canceled";
  }
  CHECK(forwarded_to_next_leader(member).empty());
  CHECK(put->error() == error);
  CHECK(put->times == 1);
}

TEST_CASE("a change of the members that has timed out never leaves") {
  HandMember member{one_of_three()};
  lose_leader(member);
  member.replica->members().update(MemberId{3}, {"http://elsewhere:1"}, [](const auto&) {});
  member.tick(30);
  CHECK(forwarded_to_next_leader(member).empty());
}

TEST_CASE("a change of the members whose caller has gone never leaves") {
  HandMember member{one_of_three()};
  lose_leader(member);
  std::string error;
  const auto done = [&](const auto& members) { error += members ? "ok" : members.error().message; };
  member.replica->members().update(MemberId{3}, {"http://elsewhere:1"}, done);
  member.replica->proposer().withdraw(member.replica->proposer().last_proposed());
  CHECK(error == "etcdserver: request canceled");
  CHECK(forwarded_to_next_leader(member).empty());
}

TEST_CASE("a proposal that has left cannot be withdrawn") {
  HandMember member{one_of_three()};
  follow(member);
  const auto put = member.put("k", "v");
  member.flush();
  member.replica->proposer().withdraw(member.replica->proposer().last_proposed());
  send_entries(member, take_forwarded(member));
  CHECK(put->error() == "ok");
}

TEST_CASE("another member's entry with the id of a pending request is applied as it stands") {
  HandMember member{one_of_three()};
  follow(member);
  const auto put = member.put("mine", "1");
  member.flush();
  const auto own = take_forwarded(member);
  send_entries(member, {foreign_put(member.replica->proposer().last_proposed(), "theirs", "2")});
  CHECK(member.read_all() == "theirs=2@2");
  CHECK(put->times == 0);
  send_entries(member, own);
  CHECK(put->revision() == 3);
}

TEST_CASE("a transfer of the leadership loses no proposal") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  member.replica->leader_transfer().move_to(MemberId{2}, [](const Status&) {});
  const auto own = member.put("own", "v");
  member.replica->receive(forwarded_put("forwarded"));
  member.run();
  CHECK(own->times == 0);
  SUBCASE("the new leader gets the proposals") {
    CHECK(forwarded_to_next_leader(member).size() == 2);
  }
  SUBCASE("proposals of other members are held only briefly") {
    member.clock.advance(member.options.config.election_timeout);
    CHECK(forwarded_to_next_leader(member).size() == 1);
  }
}

TEST_CASE("a leader does not take a proposal that nobody could apply") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  const Index before = member.replica->node().last_index();
  raft::Message message = forwarded_put("k");
  message.entries.push_back({.data = SharedBytes{"\xff\xff"}});
  message.entries.push_back({.type = raft::EntryType::conf_change, .data = SharedBytes{"\xff"}});
  member.replica->receive(message);
  CHECK(member.replica->node().last_index() == before.next());
}

TEST_CASE("members with different election timeouts grant the same lease") {
  HandMember::Options slow = one_of_three();
  slow.config.lease_ttl_min = 8;
  HandMember proposer{one_of_three()};
  HandMember other{slow};
  follow(proposer);
  follow(other);
  proposer.grant_lease(5, 1);
  proposer.flush();
  const auto entries = take_forwarded(proposer);
  for (HandMember* member : {&proposer, &other}) {
    send_entries(*member, entries);
    CHECK(member->replica->state().leases().lease_table().find(LeaseId{5})->ttl == 2);
  }
}

TEST_CASE("a follower whose backend stalls takes no more entries, until it moves again") {
  HandMember::Options options = one_of_three();
  options.config.unflushed_bytes_max = 10'000;
  HandMember member{options};
  follow(member);
  const auto send = [&] {
    send_entries(member, {foreign_put(RequestId{1}, "k", std::string(4'000, 'v'))});
  };
  for (int i = 0; i < 100; ++i) send();
  CHECK(member.replica->store().revision() == Revision{4});  // the third put passed the limit
  member.run();
  CHECK(member.replica->store().revision() == Revision{5});  // the append that was held
  send();
  CHECK(member.replica->store().revision() == Revision{6});
}

TEST_CASE("a follower refuses writes while too many bytes of them wait for the leader") {
  HandMember::Options options = one_of_three();
  options.config.raft.uncommitted_bytes_max = 10'000;
  HandMember member{options};
  follow(member);
  const auto put = [&] {
    auto response = member.put("k", std::string(4'000, 'v'));
    member.run();
    return response;
  };
  for (int i = 0; i < 3; ++i) CHECK(put()->error() == "none yet");
  CHECK(put()->error() == "etcdserver: too many requests");
  send_entries(member, take_forwarded(member));
  CHECK(put()->error() == "none yet");
}
