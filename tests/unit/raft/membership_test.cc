// Raft §6 and thesis chapter 4: membership changes.
#include <doctest/doctest.h>

#include "server/raft/describe.h"
#include "tests/unit/raft/cluster.h"
#include "tests/unit/raft/conf_change_text.h"
#include "tests/unit/raft/members.h"

using namespace quorate;
using namespace quorate::raft;
using namespace quorate::raft::testing;

namespace {

std::string conf(const Cluster& cluster, MemberId id) {
  return raft::to_text(cluster.node(id).conf_state());
}

// A cluster whose log begins after index 10, so that new members need a snapshot.
Cluster elected_late(std::uint64_t voters = 3) {
  Cluster::Options options;
  for (std::uint64_t id = 1; id <= voters; ++id) options.conf.voters.emplace_back(id);
  options.start = Index{10};
  Cluster cluster{options};
  cluster.elect(n1);
  return cluster;
}

void heartbeat(Cluster& cluster, MemberId leader) {
  cluster.tick(leader);
  cluster.stabilize();
}

}  // namespace

TEST_CASE("a cluster forms from the changes in its log, one member at a time") {
  DurableLog disk;
  disk.hard_state = {Term{1}, MemberId{}, Index{2}};
  for (const std::string_view text : {"add n1", "add n2"}) {
    disk.entries.push_back(
        {Term{1}, Index{disk.entries.size() + 1}, EntryType::conf_change, SharedBytes{text}});
  }
  Cluster cluster{Cluster::Options{}};
  cluster.add(n1, disk);
  cluster.add(n2, disk);
  cluster.tick(n1);
  cluster.tick(n2);
  CHECK(conf(cluster, n1) == "(n1 n2)");
  cluster.elect(n1);
  CHECK(cluster.node(n2).leader() == n1);
}

TEST_CASE("a new voter is brought up to date and then counts (Raft §6)") {
  Cluster cluster = elected_late(1);
  cluster.propose(n1, {"x"});
  cluster.add(n2);
  cluster.change(n1, "add n2");
  CHECK(conf(cluster, n1) == "(n1 n2)");
  cluster.stabilize();
  CHECK(cluster.node(n2).applied_index() == cluster.node(n1).applied_index());
  CHECK(conf(cluster, n2) == "(n1 n2)");
  cluster.isolate(n2);
  const Index before = cluster.node(n1).commit_index();
  cluster.propose(n1, {"y"});
  cluster.stabilize();
  CHECK(cluster.node(n1).commit_index() == before);
}

TEST_CASE("a learner gets everything but decides nothing (thesis §4.2.1)") {
  Cluster cluster = elected_late(1);
  cluster.add(n2);
  cluster.change(n1, "learner n2");
  cluster.stabilize();
  CHECK(conf(cluster, n2) == "(n1) learners(n2)");
  cluster.isolate(n2);
  cluster.propose(n1, {"x"});
  CHECK(cluster.applied(n1).back() == "x");
  cluster.rejoin(n2);
  heartbeat(cluster, n1);
  CHECK(cluster.applied(n2).back() == "x");
  cluster.change(n1, "add n2");
  cluster.stabilize();
  CHECK(conf(cluster, n2) == "(n1 n2)");
}

TEST_CASE("a second conf change at the same time becomes an empty entry (thesis §4.1)") {
  Cluster cluster = elected_late();
  cluster.change(n1, "learner n4");
  cluster.change(n1, "learner n5");
  cluster.stabilize();
  CHECK(conf(cluster, n1) == "(n1 n2 n3) learners(n4)");
  // The refused change keeps its place in the log, as a normal entry without data.
  CHECK(cluster.node(n1).last_index() == Index{13});
  CHECK(cluster.disk(n2).entries[2].type == EntryType::normal);
  CHECK(cluster.disk(n2).entries[2].data.empty());
  cluster.change(n1, "learner n5");
  cluster.stabilize();
  CHECK(conf(cluster, n1) == "(n1 n2 n3) learners(n4 n5)");
}

TEST_CASE("of two changes in one batch the second is refused, other proposals stay") {
  Cluster cluster = elected_late();
  Proposed batch;
  for (const std::string_view text : {"learner n4", "learner n5"}) {
    batch.proposals.push_back(proposal_of(conf_change_from(text)));
  }
  batch.proposals.push_back({EntryType::normal, SharedBytes{"x"}});
  cluster.step(n1, batch);
  cluster.stabilize();
  CHECK(conf(cluster, n3) == "(n1 n2 n3) learners(n4)");
  CHECK(cluster.applied(n3) == Values{"learner n4", "x"});
}

TEST_CASE("a new leader takes no conf change before it has applied its initial log") {
  Cluster cluster = elected_late();
  cluster.hold_apply(n2);
  cluster.propose(n1, {"x"});
  cluster.stabilize();
  cluster.tick(n3, 10);
  cluster.take_network();
  cluster.isolate(n1);
  cluster.campaign(n2);
  cluster.stabilize({n2, n3});
  REQUIRE(cluster.node(n2).role() == Role::leader);
  cluster.change(n2, "learner n4");
  cluster.stabilize({n2, n3});
  cluster.apply(n2);
  CHECK(conf(cluster, n2) == "(n1 n2 n3)");
  cluster.change(n2, "learner n4");
  cluster.stabilize({n2, n3});
  cluster.apply(n2);
  CHECK(conf(cluster, n2) == "(n1 n2 n3) learners(n4)");
}

TEST_CASE("entries behind a conf change wait until it is applied") {
  Cluster cluster = elected_late(1);
  cluster.hold_apply(n1);
  cluster.apply(n1);
  Proposed batch;
  batch.proposals.push_back(proposal_of(conf_change_from("learner n2")));
  batch.proposals.push_back({EntryType::normal, SharedBytes{"x"}});
  const Index before = cluster.node(n1).applied_index();
  cluster.step(n1, batch);
  cluster.take_trace();
  cluster.tick(n1);
  for (const std::string& line : cluster.take_trace()) CHECK(line.find("apply") == line.npos);
  cluster.apply(n1);
  CHECK(cluster.node(n1).applied_index() == Index{before.value() + 2});
}

TEST_CASE("a refused change leaves the configuration and lets the log go on") {
  Cluster cluster = elected_late();
  cluster.change(n1, "remove n0");
  cluster.stabilize();
  CHECK(conf(cluster, n2) == "(n1 n2 n3)");
  cluster.change(n1, "learner n4");
  cluster.stabilize();
  CHECK(conf(cluster, n2) == "(n1 n2 n3) learners(n4)");
}

TEST_CASE("the effect of a conf change can be checked before it is applied") {
  Cluster cluster = elected_late(1);
  CHECK(cluster.node(n1).can_apply(conf_change_from("add n2")).has_value());
  CHECK_FALSE(cluster.node(n1).can_apply(conf_change_from("remove n1")).has_value());
}

TEST_CASE("removing a voter that is away makes a quorum of the rest (Raft §6)") {
  Cluster cluster = elected_late(2);
  cluster.propose(n1, {"x"});
  cluster.stabilize();
  cluster.change(n1, "remove n2");
  cluster.deliver(Cluster::to(n2));
  cluster.deliver(Cluster::to(n1));
  CHECK(conf(cluster, n1) == "(n1)");
  cluster.isolate(n2);
  cluster.propose(n1, {"y"});
  CHECK(cluster.applied(n1).back() == "y");
}

TEST_CASE("removing a voter commits the entries that waited for it (thesis §4.1)") {
  Cluster cluster = elected_late(3);
  cluster.isolate(n3);
  cluster.change(n1, "remove n3");
  cluster.propose(n1, {"x"});
  cluster.deliver(Cluster::to(n2));
  cluster.deliver(Cluster::to(n1));
  CHECK(conf(cluster, n1) == "(n1 n2)");
  CHECK(cluster.applied(n1).back() == "x");
}

TEST_CASE("a leader that removes itself hands over once that is applied (thesis §4.2.2)") {
  Cluster cluster = elected_late();
  cluster.change(n1, "remove n1");
  CHECK(cluster.node(n1).role() == Role::leader);
  cluster.stabilize();
  CHECK(conf(cluster, n2) == "(n2 n3)");
  // n2 leads without waiting for a timeout. It has no reason to tell n1, which was removed.
  CHECK(cluster.leader() == n2);
  CHECK(cluster.node(n1).role() == Role::leader);
  const Actions actions = cluster.step(n1, Proposed{{{EntryType::normal, SharedBytes{"x"}}}});
  CHECK(actions.proposals_dropped);
  cluster.tick(n1, 10);
  CHECK(cluster.node(n1).role() == Role::follower);
  cluster.tick(n1, 100);
  CHECK(cluster.node(n1).role() == Role::follower);
}

TEST_CASE("a leader that removes itself and can hand over to nobody gives up after a timeout") {
  Cluster cluster = elected_late();
  cluster.change(n1, "remove n1");
  cluster.deliver(Cluster::to(n2));
  cluster.deliver(Cluster::to(n1));
  REQUIRE(conf(cluster, n1) == "(n2 n3)");
  cluster.drop(Cluster::any());
  cluster.isolate(n1);
  cluster.tick(n1, 9);
  CHECK(cluster.node(n1).role() == Role::leader);
  cluster.tick(n1, 1);
  CHECK(cluster.node(n1).role() == Role::follower);
}

TEST_CASE("a removed leader does not count its own writes for the quorum (thesis §4.2.2)") {
  Cluster::Options options;
  options.conf.voters = {n1, n2, n3};
  options.disk = Cluster::Disk::slow;
  Cluster cluster{options};
  cluster.elect(n1);
  cluster.change(n1, "remove n1");
  cluster.write(n1);
  cluster.propose(n1, {"x"});
  cluster.deliver(Cluster::to(n2));
  cluster.write(n2);
  cluster.deliver(Cluster::to(n1));
  REQUIRE(conf(cluster, n1) == "(n2 n3)");
  // x is on n2 and now on n1. Only n2 counts, so that is one voter of two.
  const Index commit = cluster.node(n1).commit_index();
  cluster.write(n1);
  CHECK(cluster.node(n1).commit_index() == commit);
}

TEST_CASE("a removed leader tells the others that its removal is committed") {
  Cluster cluster = elected_late(2);
  cluster.change(n1, "remove n1");
  cluster.deliver(Cluster::to(n2));
  cluster.deliver(Cluster::to(n1));
  cluster.drop(Cluster::any());
  REQUIRE(conf(cluster, n1) == "(n2)");
  REQUIRE(conf(cluster, n2) == "(n1 n2)");
  cluster.tick(n1);
  cluster.deliver(Cluster::to(n2));
  CHECK(conf(cluster, n2) == "(n2)");
}

TEST_CASE("a removed member that is needed for a quorum tells the others the commit index") {
  // n2 holds the change, but neither knows of its commit nor holds the next entry. By its own
  // configuration n2 needs the vote of n1. But n1 has the longer log, and may not campaign itself.
  Cluster cluster = elected_late(2);
  cluster.change(n1, "remove n1");
  cluster.deliver(Cluster::to(n2));
  cluster.isolate(n2);
  cluster.propose(n1, {"x"});
  cluster.deliver(Cluster::to(n1));
  REQUIRE(conf(cluster, n1) == "(n2)");
  REQUIRE(conf(cluster, n2) == "(n1 n2)");
  cluster.tick(n1, 20);
  cluster.rejoin(n2);
  REQUIRE(cluster.node(n1).role() == Role::follower);
  REQUIRE(cluster.node(n1).last_index() > cluster.node(n2).last_index());
  cluster.tick(n2, 30);
  cluster.stabilize();
  CHECK(conf(cluster, n2) == "(n2)");
  cluster.tick(n2, 30);
  CHECK(cluster.node(n2).role() == Role::leader);
}

TEST_CASE("the messages of a removed member change nothing (thesis §4.2.3)") {
  Cluster cluster = elected_late();
  cluster.isolate(n3);
  cluster.change(n1, "remove n3");
  cluster.stabilize();
  cluster.step(
      n1, Received{{.type = MessageType::append_response, .to = n1, .from = n3, .term = Term{9}}});
  CHECK(cluster.leader() == n1);
  CHECK(cluster.node(n1).term() == Term{2});
}

TEST_CASE("a proposal of joint consensus becomes an empty entry") {
  for (const char* data : {"", "several changes"}) {
    Cluster cluster = elected_late();
    cluster.step(n1, Proposed{{{EntryType::conf_change_v2, SharedBytes{data}}}});
    cluster.stabilize();
    CHECK(cluster.disk(n2).entries.back() == Entry{Term{2}, Index{12}});
    CHECK(conf(cluster, n2) == "(n1 n2 n3)");
  }
}

TEST_CASE("a demoted voter does not campaign") {
  Cluster cluster = elected_late();
  cluster.change(n1, "learner n3");
  cluster.stabilize();
  CHECK(conf(cluster, n3) == "(n1 n2) learners(n3)");
  cluster.tick(n3, 100);
  CHECK(cluster.node(n3).role() == Role::follower);
}

TEST_CASE("a member that was never told of the cluster learns of it from the log") {
  DurableLog disk;
  disk.hard_state = {Term{1}, MemberId{}, Index{1}};
  disk.entries.push_back({Term{1}, Index{1}, EntryType::conf_change, SharedBytes{"add n1"}});
  Cluster cluster{Cluster::Options{}};
  cluster.add(n1, disk);
  cluster.add(n2);
  cluster.tick(n1);
  cluster.elect(n1);
  cluster.change(n1, "add n2");
  // n2 knows no members, starts at term 0, and responds that its log is empty.
  std::vector<Message> sent = cluster.take_network();
  const Message* probe = only(sent, MessageType::append);
  REQUIRE(probe != nullptr);
  CHECK(probe->index > Index{0});
  cluster.step(n2, Received{*probe});
  const std::vector<Message> responses = cluster.take_network();
  const Message* response = only(responses, MessageType::append_response);
  REQUIRE(response != nullptr);
  CHECK(response->reject);
  CHECK(response->reject_hint == Index{0});
  CHECK(response->log_term == Term{0});
  cluster.step(n1, Received{*response});
  cluster.stabilize();
  CHECK(conf(cluster, n2) == "(n1 n2)");
}
