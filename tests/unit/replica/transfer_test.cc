// Leadership transfer.
#include <algorithm>

#include <doctest/doctest.h>

#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;
using raft::MessageType;

namespace {

struct Outcome {
  int times = 0;
  std::string error;
};

std::shared_ptr<Outcome> move_leader(HandMember& member, std::uint64_t to) {
  auto outcome = std::make_shared<Outcome>();
  member.replica->leader_transfer().move_to(MemberId{to}, [outcome](const Status& status) {
    ++outcome->times;
    outcome->error = status ? "ok" : status.error().message;
  });
  return outcome;
}

}  // namespace

TEST_CASE("a single member can transfer the leadership only to itself") {
  HandMember member;
  member.run();
  auto self = move_leader(member, 1);
  auto stranger = move_leader(member, 7);
  member.run();
  CHECK(self->error == "ok");
  CHECK(stranger->error == "etcdserver: bad leader transferee");
}

TEST_CASE("a follower cannot transfer the leadership") {
  HandMember member{one_of_three()};
  CHECK(move_leader(member, 2)->error == "etcdserver: not leader");
}

TEST_CASE("a transfer returns when the other member leads") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  auto outcome = move_leader(member, 2);
  member.run_without_backend();
  const auto asked = [](const raft::Message& message) {
    return message.type == MessageType::timeout_now && message.to == MemberId{2};
  };
  CHECK(std::any_of(member.peers.sent.begin(), member.peers.sent.end(), asked));
  CHECK(outcome->times == 0);
  const Term term = member.replica->raft_status().term;
  member.replica->receive({.type = MessageType::heartbeat,
                           .to = MemberId{1},
                           .from = MemberId{2},
                           .term = Term{term.value() + 1}});
  member.run_without_backend();
  CHECK(outcome->times == 1);
  CHECK(outcome->error == "ok");
}

TEST_CASE("a transfer that nobody takes is given up in time, or when the member stops") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  auto late = move_leader(member, 2);
  for (int i = 0; i < 30; ++i) {
    CHECK(late->times == 0);
    member.tick();
    respond(member);
  }
  CHECK(late->error == "etcdserver: request timed out, leader transfer took too long");
  auto cut = move_leader(member, 3);
  member.replica->stop();
  CHECK(cut->error == "etcdserver: server stopped");
  CHECK(cut->times == 1);
}

TEST_CASE("a deposed leader does not pass its lease revocations on to the next leader") {
  HandMember::Options options = one_of_three();
  options.config.unflushed_bytes_max = 4000;
  HandMember member{options};
  lead_and_respond(member);
  const auto lease = member.grant_lease(7, 2);
  const auto put = member.put("key", std::string(3500, 'x'));
  for (int i = 0; i < 10; ++i) {
    member.run_without_backend();
    respond(member);
  }
  REQUIRE(lease->error() == "ok");
  REQUIRE(put->error() == "ok");

  // The lease expires while the backend lags. Nothing is proposed until the backend catches up.
  member.clock.advance(std::chrono::minutes{1});
  member.tick();
  member.run_without_backend();
  const Term next = member.replica->raft_status().term.next();
  member.replica->receive(
      {.type = MessageType::heartbeat, .to = MemberId{1}, .from = MemberId{2}, .term = next});
  member.run();
  REQUIRE(member.replica->raft_status().leader == MemberId{2});
  CHECK(std::ranges::count(member.peers.sent, MessageType::propose, &raft::Message::type) == 0);
}

TEST_CASE("the log keeps the entries that followers may still need") {
  HandMember alone;
  HandMember member{one_of_three()};
  lead_and_respond(member);
  for (HandMember* each : {&alone, &member}) {
    each->put("key", "value");
    for (int i = 0; i < 5; ++i) {
      each->run();
      respond(*each);
    }
  }
  CHECK(alone.log.released > Index{1});
  CHECK(member.log.released == Index{0});
}

TEST_CASE("the log keeps the entries behind a snapshot while its receiver is briefly silent") {
  HandMember::Options options = one_of_three();
  options.config.catchup_entries = 0;
  HandMember member{options};
  lead_and_respond(member);
  const MemberId third{3};
  const raft::Node& node = member.replica->node();
  // Member 3 responds to nothing by itself.
  const auto pass = [&](int rounds, int puts_per_round) {
    for (; rounds > 0; --rounds) {
      for (int i = 0; i < puts_per_round; ++i) member.put("key", "value");
      member.tick();
      for (int i = 0; i < 5; ++i) {
        member.run();
        std::erase_if(member.peers.sent, [&](const auto& message) { return message.to == third; });
        respond(member);
      }
    }
  };
  pass(1, 1);
  member.replica->unreachable(third);
  pass(25, 100);
  member.replica->receive({.type = MessageType::heartbeat_response,
                           .to = MemberId{1},
                           .from = third,
                           .term = node.term()});
  REQUIRE(node.progress().back().state == raft::ProgressState::snapshot);
  const Index snapshot = node.applied_index();
  pass(25, 100);
  SUBCASE("writes go on") {}
  SUBCASE("writes pause") {
    pass(25, 0);
  }
  member.replica->snapshot_reported(third, true);
  pass(1, 1);
  REQUIRE(!node.progress().back().recently_active);
  CHECK(node.first_index() <= snapshot.next());
  pass(5, 1);
  CHECK(node.first_index() > snapshot.next());
}
