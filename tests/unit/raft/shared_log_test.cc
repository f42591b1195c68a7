// The voters are rolled back to old copies of their disks, and use the same terms again.
#include <doctest/doctest.h>

#include "tests/unit/raft/cluster.h"
#include "tests/unit/raft/members.h"

using namespace quorate;
using namespace quorate::raft;
using namespace quorate::raft::testing;

namespace {

// n1 leads in term 3. The disks of `rolled_back` were copied in term 2. n2 keeps its state.
struct Rollback {
  explicit Rollback(const ConfState& members, std::vector<MemberId> ids = {n1})
      : conf{members}, rolled_back{std::move(ids)}, cluster{options_of(members)} {
    cluster.elect(n1);
    write("old", 1);
    for (const MemberId id : rolled_back) copies[id] = cluster.disk(id);
    next_term();
  }

  static Cluster::Options options_of(const ConfState& members) {
    Cluster::Options options;
    options.conf = members;
    options.start = Index{1};
    return options;
  }

  // Delivers all messages. A member with a conflict stops.
  void settle() {
    while (!cluster.network().empty()) {
      for (const Message& message : cluster.take_network()) {
        if (conflicts.contains(message.to)) continue;
        const Actions actions = cluster.step(message.to, Received{message});
        if (actions.conflict) conflicts[message.to] = *actions.conflict;
      }
    }
  }
  void write(const std::string& word, int count, MemberId leader = n1) {
    for (int i = 0; i < count; ++i) cluster.propose(leader, {word + std::to_string(i)});
    settle();
  }
  void next_term() {
    for (const MemberId id : rolled_back) cluster.restart(id);
    cluster.campaign(n1);
    settle();
    REQUIRE(cluster.node(n1).role() == Role::leader);
  }
  void roll_back() {
    cluster.isolate(n2);
    for (const MemberId id : rolled_back) cluster.add(id, copies.at(id), conf);
    next_term();
  }
  // n2 asks for a read before and after each heartbeat.
  void reconnect() {
    cluster.rejoin(n2);
    for (int i = 0; i < 3; ++i) {
      cluster.tick(n1);
      cluster.read(n2, "q" + std::to_string(i));
      settle();
    }
  }
  [[nodiscard]] bool has_applied(MemberId id, const std::string& value) const {
    return std::ranges::count(cluster.applied(id), value) > 0;
  }

  ConfState conf;
  std::vector<MemberId> rolled_back;
  Cluster cluster;
  std::map<MemberId, DurableLog> copies;
  std::map<MemberId, LogConflict> conflicts;
};

const ConfState kStandby{.voters = {n1}, .learners = {n2}};

// Three writes are lost.
void check_rollback(Rollback run, int new_writes, int later_terms, bool is_compacted) {
  CAPTURE(new_writes);
  CAPTURE(later_terms);
  CAPTURE(is_compacted);
  run.write("lost", 3);
  const Values applied = run.cluster.applied(n2);
  if (is_compacted) run.cluster.compact(n2, run.cluster.node(n2).commit_index().prev());
  const std::string log = run.cluster.log(n2);
  run.roll_back();
  run.cluster.tick(n2, 20);
  run.write("new", new_writes);
  for (int i = 0; i < later_terms; ++i) run.next_term();
  run.reconnect();
  CHECK(run.conflicts.contains(n2));
  CHECK(run.cluster.reads(n2).empty());
  CHECK(run.cluster.applied(n2) == applied);
  CHECK(run.cluster.log(n2) == log);
}

}  // namespace

TEST_CASE("a member that holds lost writes stops before it takes an entry or confirms a read") {
  for (int new_writes = 0; new_writes <= 5; ++new_writes) {
    for (int later_terms = 0; later_terms <= 2; ++later_terms) {
      for (const bool is_compacted : {false, true}) {
        check_rollback(Rollback{kStandby}, new_writes, later_terms, is_compacted);
        check_rollback(Rollback{{.voters = {n1, n3, n4}, .learners = {n2}}, {n1, n3, n4}},
                       new_writes, later_terms, is_compacted);
      }
      if (new_writes == 0 && later_terms == 0) continue;  // Raft may still elect n2
      check_rollback(Rollback{{.voters = {n1, n2, n3}}, {n1, n3}}, new_writes, later_terms, false);
    }
  }
}

TEST_CASE("a learner compares the entries that it does not know to be committed") {
  Rollback run{kStandby};
  run.cluster.step(n2, Received{{.type = MessageType::append,
                                 .to = n2,
                                 .from = n1,
                                 .term = Term{3},
                                 .log_term = Term{3},
                                 .index = Index{4},
                                 .entries = {{Term{3}, Index{5}, {}, SharedBytes{"lost"}}}}});
  run.cluster.take_network();
  run.roll_back();
  run.write("new", 2);
  SUBCASE("in the same term") {}
  SUBCASE("in a later term") {
    run.next_term();
  }
  run.reconnect();
  CHECK(run.conflicts.contains(n2));
  CHECK_FALSE(run.has_applied(n2, "lost"));
}

TEST_CASE("a learner compares its witness again if a reused term has only an empty entry") {
  Rollback run{kStandby};
  run.write("lost", 1);
  run.next_term();
  run.roll_back();
  run.write("new", 1);
  run.next_term();
  run.cluster.restart(n2);
  run.reconnect();
  CHECK(run.conflicts.contains(n2));
  CHECK(run.cluster.reads(n2).empty());
}

TEST_CASE("a learner that has none of the lost writes follows the voter after its rollback") {
  Rollback run{kStandby};
  run.cluster.isolate(n2);
  run.write("lost", 3);
  run.roll_back();
  run.write("new", 1);
  run.reconnect();
  CHECK(run.conflicts.empty());
  CHECK(run.has_applied(n2, "new0"));
  CHECK(run.cluster.reads(n2).size() == 3);
}

TEST_CASE("voters stop if they elect a member that has reused their term") {
  Rollback run{{.voters = {n1, n2, n3}}, {n1, n3}};
  run.write("lost", 3);
  run.roll_back();
  run.write("new", 1);
  run.cluster.rejoin(n2);
  run.cluster.step(
      n2, Received{{.type = MessageType::timeout_now, .to = n2, .from = n1, .term = Term{3}}});
  run.settle();
  REQUIRE(run.cluster.node(n2).role() == Role::leader);
  CHECK(run.conflicts.size() == 2);
  CHECK(run.cluster.node(n3).last_index() == Index{5});
}

TEST_CASE("a leader confirms no read for a sender that is not a member") {
  Rollback run{kStandby};
  run.conf.learners.clear();
  run.roll_back();
  run.cluster.rejoin(n2);
  run.cluster.read(n2, "q");
  run.cluster.deliver(Cluster::to(n1));
  CHECK(run.cluster.network().empty());
}

TEST_CASE("a learner takes no read index from a leader that does not replicate to it") {
  Rollback run{kStandby};
  Message response{.type = MessageType::read_index_response,
                   .to = n2,
                   .from = n1,
                   .term = Term{3},
                   .index = run.cluster.node(n2).commit_index(),
                   .entries = {{.data = SharedBytes{"q"}}}};
  SUBCASE("the leader has a later term") {
    response.term = Term{4};
  }
  SUBCASE("another member leads in the same term") {
    run.cluster.add(n2, run.cluster.disk(n2), {.voters = {n1, n3}, .learners = {n2}});
    run.cluster.tick(n1);
    run.settle();
    response.from = n3;
  }
  SUBCASE("the leader lacks committed entries") {
    response.index = response.index.prev();
  }
  SUBCASE("the leader's process has had no acknowledgement") {
    run.cluster.step(
        n2, Received{{.type = MessageType::heartbeat, .to = n2, .from = n1, .term = Term{3}}});
  }
  run.cluster.read(n2, "q");
  run.cluster.read(n2, "a later question");
  run.cluster.step(n2, Received{response});
  CHECK(run.cluster.reads(n2).empty());
}

TEST_CASE("a read index from a silent leader waits until that leader shows its match") {
  Cluster::Options options = Rollback::options_of(kStandby);
  options.config.has_failover = true;
  Cluster cluster{options};
  cluster.elect(n1);
  SUBCASE("its process seems to have ended") {
    cluster.step(n2, PeerGone{n1});
  }
  SUBCASE("it has sent nothing for an election timeout") {
    cluster.tick(n2, 10);
  }
  cluster.read(n2, "q");
  cluster.stabilize();
  CHECK(cluster.reads(n2).empty());
  cluster.tick(n1);
  cluster.stabilize();
  CHECK(cluster.reads(n2).size() == 1);
}

TEST_CASE("in an ordinary failover, only a learner asks for an entry again") {
  Rollback run{{.voters = {n1, n3, n4}, .learners = {n2}}, {n1, n3, n4}};
  run.write("x", 1);
  run.cluster.step(n1, TransferAsked{n3});
  std::vector<MemberId> rejecting;
  while (!run.cluster.network().empty()) {
    for (const Message& message : run.cluster.network()) {
      if (message.reject) rejecting.push_back(message.from);
    }
    run.cluster.deliver(Cluster::any());
  }
  CHECK(rejecting == std::vector{n2});
  CHECK(run.cluster.node(n2).commit_index() == run.cluster.node(n3).commit_index());
}

TEST_CASE("a learner follows a new leader that no longer holds the witness") {
  Rollback run{kStandby};
  run.cluster.restart(n1);
  run.cluster.campaign(n1);
  run.cluster.compact(n1, Index{4});
  run.settle();
  run.write("new", 1);
  run.reconnect();
  CHECK(run.conflicts.empty());
  CHECK(run.has_applied(n2, "new0"));
  CHECK(run.cluster.reads(n2).size() == 3);
}
