// What happens to the requests that wait when a leader fails, or a message to it is lost.
#include <algorithm>

#include <doctest/doctest.h>

#include "server/replica/apply/cluster_keys.h"
#include "server/replica/propose/late_commands.h"
#include "server/replica/propose/pin.h"
#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;
using raft::MessageType;

namespace {

constexpr const char* kLeaderFailed =
    "etcdserver: request timed out, possibly due to previous leader failure";

// Member 1. It follows member 2 in term 2, until member 3 leads in term 3.
struct Forwarder {
  Forwarder() { follow(member); }

  void hear(std::uint64_t leader) {
    raft::Message heartbeat = from_leader(MessageType::heartbeat, leader, leader);
    if (has_pins) offer_pins(heartbeat);
    member.replica->receive(heartbeat);
    member.flush();
  }
  // The leader of this term commits these entries.
  void commit(std::uint64_t term, std::vector<raft::Entry> entries) {
    const raft::Node& node = member.replica->node();
    raft::Message append = from_leader(MessageType::append, term, term);
    append.commit = append.index = node.commit_index();
    append.log_term = node.term_of(append.index).value_or(Term{});
    for (raft::Entry& entry : entries) {
      append.commit = entry.index = append.commit.next();
      if (entry.term == Term{}) entry.term = Term{term};
    }
    append.entries = std::move(entries);
    member.replica->receive(append);
    member.run_without_backend();
  }
  void next_leader_commits() {
    hear(3);
    commit(3, {raft::Entry{}});
  }
  std::vector<raft::Message> sent(MessageType type = MessageType::propose) {
    member.flush();
    auto messages = std::exchange(member.peers.sent, {});
    std::erase_if(messages, [&](const raft::Message& each) { return each.type != type; });
    return messages;
  }
  raft::Message sent_one() {
    auto messages = sent();
    REQUIRE(messages.size() == 1);
    return messages.front();
  }
  void wait(int ticks) {
    for (int i = 0; i < ticks; ++i) {
      member.tick();
      hear(member.replica->node().term().value());
    }
  }
  void receive_snapshot(std::uint64_t term) {
    raft::Message message = from_leader(MessageType::snapshot, term, term);
    message.snapshot = {Index{20}, Term{term}, member.replica->node().conf_state()};
    member.replica->receive(message);
    member.flush();
  }

  HandMember member{one_of_three()};
  bool has_pins = true;
};

SharedBytes published(std::uint64_t id) {
  membership::Member member;
  member.id = MemberId{id};
  member.name = "m" + std::to_string(id);
  return make_command(publication(member)).data;
}

raft::Message pinned_put(const Pin& pin) {
  raft::Message message = from_leader(MessageType::propose, 3, 0);
  set_pin(message, pin);
  message.entries.push_back({.data = foreign_put(RequestId{pin.batch}, "k", "v")});
  return message;
}

}  // namespace

TEST_CASE_FIXTURE(Forwarder, "lost writes go to the next leader, before those that came later") {
  hear(2);
  const auto kept = member.put("k", "kept");
  const auto lost = member.put("k", "lost");
  raft::Message first = sent_one();
  CHECK(first.term == Term{});  // etcd would crash if it passed on a proposal with a term
  hear(3);
  const auto later = member.put("k", "later");
  first.entries[0].term = Term{2};
  commit(3, {first.entries[0]});
  CHECK(kept->revision() == 2);
  CHECK(sent().empty());  // the next entry may still be the second put

  commit(3, {raft::Entry{}});
  const raft::Message second = sent_one();
  CHECK(second.to == MemberId{3});
  CHECK(pin_of(second).value_or(Pin{}).term == Term{3});
  commit(3, second.entries);
  CHECK(lost->revision() == 3);
  CHECK(later->revision() == 4);
  CHECK(member.read_all() == "k=later@4");
}

TEST_CASE_FIXTURE(Forwarder, "a write is not repeated if its leader may have passed it on") {
  member.put("k", "v");
  CHECK_FALSE(is_pinned(sent_one()));
  wait(10);
  next_leader_commits();
  CHECK(sent().empty());
}

TEST_CASE_FIXTURE(Forwarder, "an offer of pins ends with its term") {
  hear(2);
  has_pins = false;
  next_leader_commits();
  member.put("k", "v");
  CHECK_FALSE(is_pinned(sent_one()));
}

TEST_CASE_FIXTURE(Forwarder, "a lost write ends with its caller's deadline") {
  hear(2);
  const auto put = member.put("k", "v");
  sent_one();
  std::string error = "etcdserver: request timed out";
  SUBCASE("the deadline passed while the process was paused") {
    member.clock.advance(std::chrono::seconds{3});
  }
  SUBCASE("its caller has gone") {
    member.replica->proposer().withdraw(member.replica->proposer().last_proposed());
    error = "etcdserver: request canceled";
  }
  wait(10);
  next_leader_commits();
  CHECK(sent().empty());
  CHECK(put->error() == error);
}

TEST_CASE_FIXTURE(Forwarder, "a write that a snapshot may hide is never proposed again") {
  hear(2);
  const auto put = member.put("k", "v");
  sent_one();
  hear(3);
  receive_snapshot(3);
  CHECK(put->error() == kLeaderFailed);
  CHECK(sent().empty());
}

TEST_CASE_FIXTURE(Forwarder, "a batch that does not come back goes to the same leader again") {
  hear(2);
  const auto put = member.put("k", "v");
  const raft::Message first = sent_one();
  wait(4);
  CHECK(sent().empty());
  wait(1);
  CHECK(sent_one() == first);
  commit(2, first.entries);
  CHECK(put->error() == "ok");
  wait(20);
  CHECK(sent().empty());
}

TEST_CASE_FIXTURE(Forwarder, "a lost v2 request is proposed again") {
  hear(2);
  std::string error = "none yet";
  member.replica->proposer().propose(
      {.operation = v2store::Operation::set, .key = "/1/k"},
      [&](const Result<V2Outcome>& outcome) { error = outcome ? "ok" : outcome.error().message; });
  sent_one();
  next_leader_commits();
  commit(3, sent_one().entries);
  CHECK(error == "ok");
}

TEST_CASE_FIXTURE(Forwarder, "a lost change of the members is proposed again") {
  hear(2);
  std::string error = "none yet";
  member.replica->members().update(MemberId{3}, {"http://elsewhere:1"}, [&](const auto& all) {
    error = all ? "ok" : all.error().message;
  });
  sent_one();
  next_leader_commits();
  commit(3, sent_one().entries);
  CHECK(error == "ok");
}

TEST_CASE_FIXTURE(Forwarder, "a lost change that could cost the quorum needs a new roll call") {
  hear(2);
  send_entries(member, {published(2), published(3)});
  std::string error = "none yet";
  member.replica->members().add({*Url::parse("http://new:1")}, membership::MemberKind::voter,
                                [&](const auto& all) { error = all ? "ok" : all.error().message; });
  const std::optional<Position> there = Position{};
  member.peers.respond(2, there);
  member.peers.respond(3, there);
  sent_one();
  next_leader_commits();
  CHECK(sent().empty());
  member.peers.respond(3, there);
  SUBCASE("the old leader is gone") {
    member.peers.respond(2, Error{Code::unavailable, "connection refused"});
    CHECK(error == "etcdserver: unhealthy cluster");
  }
  SUBCASE("the old leader is still there") {
    member.peers.respond(2, there);
    commit(3, sent_one().entries);
    CHECK(error == "ok");
  }
}

TEST_CASE_FIXTURE(Forwarder, "a publication is repeated whenever its fate is unknown") {
  member.run();
  member.restart();
  has_pins = false;
  hear(2);
  const raft::Message first = sent_one();
  SUBCASE("after a new term") {
    next_leader_commits();
  }
  SUBCASE("after a snapshot") {
    receive_snapshot(2);
  }
  CHECK(sent_one().entries == first.entries);
}

TEST_CASE_FIXTURE(Forwarder, "a read asks each new term's leader at once") {
  member.confirm_read();
  REQUIRE(sent(MessageType::read_index).size() == 1);
  std::uint64_t leader = 3;
  SUBCASE("another member leads the new term") {}
  SUBCASE("the same member leads the new term") {
    leader = 2;
  }
  member.replica->receive(from_leader(MessageType::heartbeat, leader, 3));
  const auto asked = sent(MessageType::read_index);
  REQUIRE(asked.size() == 1);
  CHECK(asked[0].to == MemberId{leader});
}

TEST_CASE_FIXTURE(Forwarder, "requests about a lease go to the next leader at once") {
  std::int64_t renewed = -1;
  std::int64_t remaining = -1;
  LeaseCoordinator& leases = member.replica->leases();
  leases.renew(LeaseId{7}, [&](const Result<std::int64_t>& ttl) { renewed = ttl ? *ttl : -2; });
  leases.look_up(LeaseId{7}, [&](const Result<LeaseView>& lease) {
    remaining = lease ? lease->remaining.value_or(0) : -2;
  });
  SUBCASE("the old leader is silent") {}
  SUBCASE("the old leader's connections break") {
    member.peers.renewals.at(MemberId{2})(Error{Code::unavailable, "EOF"});
    member.peers.look_ups.at(MemberId{2})(Error{Code::unavailable, "EOF"});
  }
  hear(3);
  member.peers.renewals.at(MemberId{3})(std::int64_t{10});
  member.peers.look_ups.at(MemberId{3})(LeaseView{.remaining = 9});
  CHECK(renewed == 10);
  CHECK(remaining == 9);
}

TEST_CASE_FIXTURE(Forwarder, "a deposed leader repeats its clients' writes, but ends no lease") {
  lead_and_respond(member);
  REQUIRE(member.replica->node().term() == Term{3});
  const auto granted = member.grant_lease(7, 2);
  for (int i = 0; i < 5; ++i) {
    member.run_without_backend();
    respond(member);
  }
  REQUIRE(granted->error() == "ok");
  const Index committed = member.replica->node().commit_index();
  member.clock.advance(std::chrono::minutes{1});
  member.tick();
  const auto put = member.put("k", "v");
  member.run_without_backend();
  REQUIRE(member.replica->node().last_index() == committed.next().next());

  raft::Message append = from_leader(MessageType::append, 2, 4);
  append.index = committed;
  append.log_term = Term{3};
  append.entries.push_back({Term{4}, committed.next()});
  append.commit = committed.next();
  member.replica->receive(append);
  member.run_without_backend();
  const auto entries = sent_one().entries;
  REQUIRE(entries.size() == 1);
  CHECK(command_id(entries[0].data.view()) == member.replica->proposer().last_proposed());
}

TEST_CASE("a leader takes a pinned batch once, and only in its term") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  const Term term = member.replica->node().term();
  const auto is_taken = [&](const Pin& pin) {
    const Index before = member.replica->node().last_index();
    member.replica->receive(pinned_put(pin));
    return member.replica->node().last_index() > before;
  };
  CHECK_FALSE(is_taken({term.prev(), 1, 5, 3}));
  CHECK_FALSE(is_taken({term.next(), 1, 5, 3}));
  CHECK(is_taken({term, 1, 5, 3}));
  CHECK_FALSE(is_taken({term, 1, 5, 3}));
  CHECK(is_taken({term, 1, 4, 3}));  // it was overtaken
  CHECK(is_taken({term, 1, 9, 9}));
  CHECK_FALSE(is_taken({term, 1, 5, 3}));  // a late copy
  CHECK(is_taken({term, 2, 5, 3}));        // the sender has started again
  const auto is_offer = [](const raft::Message& message) { return offers_pins(message); };
  CHECK(std::ranges::any_of(member.peers.sent, is_offer));
}

TEST_CASE_FIXTURE(Forwarder, "a follower never passes a pinned batch on") {
  member.replica->receive(pinned_put({Term{2}, 1, 1, 1}));
  CHECK(sent().empty());
}

TEST_CASE_FIXTURE(Forwarder, "a proposal for one attempt is not sent again to any leader") {
  hear(2);
  etcdserverpb::DeleteRangeRequest deletion;
  deletion.set_key("k");
  member.replica->proposer().propose_own(
      {}, deletion, [](const Command& /*command*/, const Result<Applied>& /*result*/) {},
      Repeat::once);
  CHECK(sent().size() == 1);
  wait(20);
  CHECK(sent().empty());
  next_leader_commits();
  CHECK(sent().empty());
}

TEST_CASE("a leader with too much uncommitted data drops writes and takes a batch again later") {
  HandMember::Options options = one_of_three();
  options.config.raft.uncommitted_bytes_max = 4096;
  HandMember member{options};
  lead_and_respond(member);
  const Term term = member.replica->node().term();
  raft::Message large = pinned_put({term, 1, 1, 1});
  large.entries[0].data = foreign_put(RequestId{1}, "k", std::string(4096, 'x'));
  member.replica->receive(large);
  member.replica->receive(pinned_put({term, 1, 2, 1}));
  const auto own = member.put("own", "v");
  member.run_without_backend();
  CHECK(own->error() == "raft proposal dropped");
  lead_and_respond(member);
  CHECK(member.replica->store().revision() == Revision{2});
  member.replica->receive(pinned_put({term, 1, 2, 1}));
  lead_and_respond(member);
  CHECK(member.read_all() == "k=v@3");
}

TEST_CASE("timed-out commands of an earlier term make space for new ones") {
  const auto command = [](std::uint64_t id, std::size_t bytes) {
    return decode_command(foreign_put(RequestId{id}, "k", std::string(bytes, 'v'))).value();
  };
  const Command kept = command(1, 1);
  const Command next = command(2, 1);
  Command large = command(3, std::size_t{1} << 20);
  LateCommands late;
  late.add(kept, Term{3});
  for (std::uint64_t id = 3; id < 100; ++id) {
    large.header.id = RequestId{id};
    late.add(large, Term{2});
  }
  late.add(next, Term{3});
  CHECK_FALSE(late.take(next.data).has_value());
  late.settle(Term{3});
  late.add(next, Term{3});
  CHECK(late.take(next.data).has_value());
  CHECK(late.take(kept.data).has_value());
  CHECK_FALSE(late.take(large.data).has_value());
}

TEST_CASE_FIXTURE(Forwarder, "a member halts at a committed entry that it cannot decode") {
  raft::Entry unknown{.data = SharedBytes{"\xff"}};
  SUBCASE("a command") {}
  SUBCASE("a conf change") {
    unknown.type = raft::EntryType::conf_change;
  }
  const Index last_good = member.replica->applied().next();
  commit(2, {{.data = foreign_put(RequestId{1}, "before", "v")},
             unknown,
             {.data = foreign_put(RequestId{2}, "after", "v")}});
  CHECK(member.tasks.halted.starts_with("Raft log entry " +
                                        std::to_string(last_good.next().value())));
  CHECK(member.replica->state().batch().applied == last_good);
  CHECK(member.read_all() == "before=v@2");
}

TEST_CASE_FIXTURE(Forwarder, "only a confirmed leader tells a TTL lookup that a lease is gone") {
  std::string outcome;
  const auto look_up = [&] {
    member.replica->leases().look_up(LeaseId{7}, [&](const Result<LeaseView>& lease) {
      outcome = lease ? std::to_string(lease->remaining.value_or(-1)) : lease.error().message;
    });
  };
  SUBCASE("the leader does not respond") {
    look_up();
    wait(31);
    CHECK(outcome == "etcdserver: request timed out");
  }
  SUBCASE("the leader is gone") {
    member.restart();
    look_up();
    member.tick(31);
    CHECK(outcome == "etcdserver: no leader");
  }
  SUBCASE("this member leads without a quorum") {
    lead_and_respond(member);
    look_up();
    member.tick(31);
    CHECK(outcome.starts_with("etcdserver: "));
  }
  SUBCASE("this member was deposed") {
    lead_and_respond(member);
    look_up();
    raft::Message append = from_leader(MessageType::append, 2, 4);
    append.commit = append.index = member.replica->applied();
    append.log_term = Term{3};
    append.entries.push_back({Term{4}, append.index.next()});
    member.replica->receive(append);
    member.run_without_backend();
    raft::Message confirmed = from_leader(MessageType::read_index_response, 2, 4);
    confirmed.entries = sent(MessageType::read_index).at(0).entries;
    confirmed.index = member.replica->applied();
    member.replica->receive(confirmed);
    member.run_without_backend();
    member.peers.look_ups.at(MemberId{2})(LeaseView{.remaining = 9});
    CHECK(outcome == "9");
  }
}
