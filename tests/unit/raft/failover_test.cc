// Elections after a majority has lost the leader: see server/raft/failover.h.
#include <doctest/doctest.h>

#include "tests/unit/raft/cluster.h"
#include "tests/unit/raft/members.h"

using namespace quorate;
using namespace quorate::raft;
using namespace quorate::raft::testing;

namespace {

// n1 leads in term 1.
Cluster with_failover(std::uint64_t voters, bool pre_vote = true, std::uint64_t seed = 1) {
  Cluster::Options options;
  for (std::uint64_t id = 1; id <= voters; ++id) options.conf.voters.emplace_back(id);
  options.config.has_failover = true;
  options.config.pre_vote = pre_vote;
  options.seed = seed;
  Cluster cluster{options};
  cluster.elect(n1);
  return cluster;
}

// The members learn one after the other that n1 is gone. No time passes.
void report_gone(Cluster& cluster, const std::vector<MemberId>& to) {
  for (const MemberId id : to) {
    cluster.step(id, PeerGone{n1});
    cluster.stabilize();
  }
}

void tick_together(Cluster& cluster, const std::vector<MemberId>& ids, int times) {
  for (int i = 0; i < times; ++i) {
    for (const MemberId id : ids) cluster.tick(id);
    cluster.stabilize();
  }
}

void check_successor(const Cluster& cluster, MemberId id) {
  CHECK(cluster.leader() == id);
  CHECK(cluster.node(id).term() == Term{2});
}

}  // namespace

TEST_CASE("the lowest id succeeds without a tick, in whichever order the evidence arrives") {
  for (const bool pre_vote : {true, false}) {
    std::vector<MemberId> order{n2, n3, n4, n5};
    do {
      Cluster cluster = with_failover(5, pre_vote);
      cluster.isolate(n1);
      report_gone(cluster, order);
      check_successor(cluster, n2);
      CHECK(cluster.node(n2).was_elected_early());
    } while (std::ranges::next_permutation(order).found);
  }
}

TEST_CASE("a removed leader is replaced without a tick, although its appends still arrive") {
  Cluster cluster = with_failover(5);
  cluster.change(n1, "remove n1");
  cluster.deliver(Cluster::any());
  cluster.deliver(Cluster::to(n1));
  cluster.drop([](const Message& message) { return message.type == MessageType::timeout_now; });
  const auto is_from_leader = [](const Message& message) { return message.from == n1; };
  const std::vector<Message> late{cluster.network().begin(), cluster.network().end()};
  cluster.deliver(is_from_leader);
  for (const Message& message : late) cluster.step(message.to, Received{message});
  cluster.isolate(n1);
  cluster.stabilize();
  check_successor(cluster, n2);
}

TEST_CASE("a voter that may not campaign when the silence begins joins the failover later") {
  Cluster cluster = with_failover(3);
  cluster.isolate(n1);
  tick_together(cluster, {n2, n3}, static_cast<int>(Config{}.election_ticks) - 1);
  cluster.tick(n2);
  cluster.step(n3, Tick{.may_campaign = false});
  cluster.stabilize();
  tick_together(cluster, {n2, n3}, 1);
  check_successor(cluster, n2);
  CHECK(cluster.node(n2).role() == Role::leader);
}

TEST_CASE("requests that cross on the way do not split the vote") {
  Cluster cluster = with_failover(5);
  cluster.isolate(n1);
  for (const MemberId id : {n5, n4, n3, n2}) cluster.step(id, PeerGone{n1});
  cluster.stabilize();
  check_successor(cluster, n2);
}

TEST_CASE("a longer log comes before a lower id") {
  for (const std::vector<MemberId>& order : {std::vector{n2, n3}, std::vector{n3, n2}}) {
    Cluster cluster = with_failover(3);
    cluster.isolate(n2);
    cluster.propose(n1, {"x"});
    cluster.stabilize();
    cluster.rejoin(n2);
    cluster.isolate(n1);
    report_gone(cluster, order);
    check_successor(cluster, n3);
    CHECK(cluster.applied(n2) == Values{"x"});
  }
}

TEST_CASE("a majority waits one whole tick for a voter that does not respond") {
  Cluster cluster = with_failover(5);
  cluster.isolate(n1);
  cluster.isolate(n2);
  report_gone(cluster, {n5, n3, n4});
  tick_together(cluster, {n3, n4, n5}, 1);
  CHECK(cluster.node(n3).term() == Term{1});
  tick_together(cluster, {n3, n4, n5}, 1);
  check_successor(cluster, n3);
}

TEST_CASE("a majority does not wait for a voter that is gone too") {
  Cluster cluster = with_failover(5);
  cluster.isolate(n1);
  cluster.isolate(n2);
  report_gone(cluster, {n5, n3, n4});
  cluster.step(n3, PeerGone{n2});
  cluster.stabilize();
  check_successor(cluster, n3);
}

TEST_CASE("the second member takes over if the first dies after its request") {
  Cluster cluster = with_failover(5);
  cluster.isolate(n1);
  for (const MemberId id : {n2, n3, n4, n5}) cluster.step(id, PeerGone{n1});
  cluster.isolate(n2);
  cluster.drop(Cluster::to(n2));
  cluster.stabilize();
  tick_together(cluster, {n3, n4, n5}, 3);
  check_successor(cluster, n3);
}

TEST_CASE("a member whose round has ended asks again when a later member loses the leader") {
  Cluster cluster = with_failover(3);
  cluster.isolate(n1);
  report_gone(cluster, {n2});
  tick_together(cluster, {n2, n3}, 5);
  report_gone(cluster, {n3});
  check_successor(cluster, n2);
}

TEST_CASE("a grant that arrives after the round still elects") {
  Cluster cluster = with_failover(3);
  cluster.isolate(n1);
  for (const MemberId id : {n2, n3}) cluster.step(id, PeerGone{n1});
  cluster.drop(Cluster::to(n2));
  cluster.tick(n2, 5);
  cluster.stabilize();
  check_successor(cluster, n2);
}

TEST_CASE("the evidence of a minority changes no term, and the next heartbeat ends it") {
  for (const bool pre_vote : {true, false}) {
    Cluster cluster = with_failover(5, pre_vote);
    for (int i = 0; i < 30; ++i) {
      report_gone(cluster, {n2, n3});
      tick_together(cluster, {n2, n3, n4, n5}, 4);
      CHECK(cluster.node(n2).suspects_leader());
      tick_together(cluster, {n1}, 1);
      CHECK_FALSE(cluster.node(n2).suspects_leader());
    }
    for (const MemberId id : cluster.ids()) {
      CHECK(cluster.node(id).term() == Term{1});
      CHECK(cluster.node(id).leader() == n1);
    }
  }
}

TEST_CASE("a member that has just started does not take another member's word") {
  Cluster cluster = with_failover(3);
  cluster.restart(n3);
  report_gone(cluster, {n2});
  tick_together(cluster, {n2, n3}, 5);
  CHECK(cluster.node(n2).term() == Term{1});
}

TEST_CASE("a follower that is gone is no evidence against the leader") {
  Cluster cluster = with_failover(3);
  cluster.step(n2, PeerGone{n3});
  cluster.step(n1, PeerGone{n3});
  CHECK(cluster.network().empty());
  CHECK_FALSE(cluster.node(n2).suspects_leader());
}

TEST_CASE("a leader that is gone does not free the vote for an ordinary election") {
  Cluster cluster = with_failover(3);
  cluster.isolate(n1);
  report_gone(cluster, {n2});
  cluster.campaign(n3);
  cluster.stabilize();
  CHECK(cluster.node(n3).term() == Term{1});
}

TEST_CASE("a silent leader is replaced in one round, after exactly the election timeout") {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    Cluster cluster = with_failover(5, seed % 2 == 0, seed);
    cluster.isolate(n1);
    tick_together(cluster, {n5, n4, n3, n2}, 9);
    CHECK(cluster.node(n2).term() == Term{1});
    tick_together(cluster, {n5, n4, n3, n2}, 1);
    check_successor(cluster, n2);
  }
}

TEST_CASE("members without a majority give the leader up, and keep their term") {
  Cluster cluster = with_failover(5);
  for (const MemberId id : {n1, n4, n5}) cluster.isolate(id);
  report_gone(cluster, {n2, n3});
  tick_together(cluster, {n2, n3}, 26);
  for (const MemberId id : {n2, n3}) {
    CHECK(cluster.node(id).leader() == MemberId{});
    CHECK_FALSE(cluster.node(id).expects_leader());
    CHECK(cluster.node(id).term() == Term{1});
  }
}

TEST_CASE("a candidate expects a leader only for a moment") {
  Cluster cluster = with_failover(3);
  cluster.step(n2,
               Received{{.type = MessageType::timeout_now, .to = n2, .from = n1, .term = Term{1}}});
  CHECK(cluster.node(n2).expects_leader());
  cluster.tick(n2, 3);
  CHECK_FALSE(cluster.node(n2).expects_leader());
}

namespace {

// The members have entries of term 2, and start again. Before, n2 has led.
Cluster restarted(const std::vector<MemberId>& ids, bool pre_vote) {
  Cluster cluster = with_failover(3, pre_vote);
  cluster.step(n1, TransferAsked{n2});
  cluster.stabilize();
  REQUIRE(cluster.leader() == n2);
  for (const MemberId id : ids) cluster.restart(id);
  return cluster;
}

void report_restart(Cluster& cluster, const std::vector<MemberId>& to) {
  for (const MemberId id : to) {
    cluster.step(id, PeerGone{});
    cluster.stabilize();
  }
}

}  // namespace

TEST_CASE("members that have all restarted elect a leader without a tick, in any order") {
  for (const bool pre_vote : {true, false}) {
    std::vector<MemberId> order{n1, n2, n3};
    do {
      Cluster cluster = restarted(order, pre_vote);
      report_restart(cluster, order);
      REQUIRE(cluster.leader() == n1);
      CHECK(cluster.node(n1).term() == Term{3});
      CHECK(cluster.node(n1).was_elected_early());
    } while (std::ranges::next_permutation(order).found);
  }
}

TEST_CASE("a false report of a restart of all members disturbs no leader") {
  for (const bool pre_vote : {true, false}) {
    Cluster cluster = restarted({n1}, pre_vote);
    report_restart(cluster, {n1, n2, n3});
    tick_together(cluster, {n1}, 5);
    tick_together(cluster, {n1, n2, n3}, 30);
    check_successor(cluster, n2);
    CHECK(cluster.node(n1).leader() == n2);
  }
}

TEST_CASE("members with only entries of term 1, as after a restore, wait for the timeout") {
  Cluster cluster = with_failover(3);
  for (const MemberId id : {n1, n2, n3}) cluster.restart(id);
  report_restart(cluster, {n1, n2, n3});
  tick_together(cluster, {n1, n2, n3}, static_cast<int>(Config{}.election_ticks) - 1);
  CHECK(cluster.leader() == MemberId{});
}

TEST_CASE("restored members give no early vote to one that has its data from before") {
  const Cluster former = restarted({}, true);
  Cluster::Options options;
  options.conf.voters = {n1, n2};
  options.config.has_failover = true;
  Cluster cluster{options};
  cluster.add(n3, former.disk(n3), ConfState{.voters = {n1, n2, n3}});
  for (const MemberId id : {n1, n2}) {
    cluster.tick(id, static_cast<int>(Config{}.election_ticks));
  }
  cluster.drop(Cluster::any());
  cluster.step(n3, PeerGone{});
  REQUIRE(cluster.network().size() == 2);
  cluster.deliver(Cluster::any());
  CHECK(cluster.network().empty());
}
