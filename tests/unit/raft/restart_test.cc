// A restarted follower does not know what it has acknowledged, and a leader never goes back below
// its match. Neither may wait for the other, or repeat itself without a pause.
#include <doctest/doctest.h>

#include "tests/unit/raft/cluster.h"
#include "tests/unit/raft/members.h"

using namespace quorate;
using namespace quorate::raft;
using namespace quorate::raft::testing;

namespace {

// n2 has just started in term 3, and has committed and applied three entries. The test plays n1,
// which leads in term 3 and has a fourth entry, so the cases hold beside any kind of leader.
struct Restarted {
  Restarted(Term last_term, const ConfState& conf, Term stored_term = Term{3})
      : previous_term{last_term}, node{{.id = n2}, Rng{1}, disk(conf, stored_term)} {}

  [[nodiscard]] Restored disk(const ConfState& conf, Term stored_term) const {
    Restored restored{.hard_state = {stored_term, MemberId{}, Index{3}},
                      .entries = entries_after(0, {1, 1, previous_term.value()}),
                      .applied = Index{3},
                      .conf = conf,
                      .is_founding = previous_term == Term{1}};
    restored.entries.back().data = SharedBytes{"x"};
    return restored;
  }
  std::vector<Message> deliver(Message message) {
    message.to = n2;
    message.from = n1;
    message.term = Term{3};
    const Actions actions = node.step(Received{std::move(message)});
    if (!actions.persist) return actions.send;
    return node.step(Persisted{actions.persist->id}).send;
  }
  void heartbeat(std::uint64_t commit) {
    deliver({.type = MessageType::heartbeat, .commit = Index{commit}});
  }
  // Sends the fourth entry.
  std::string append(std::uint64_t commit) {
    const std::vector<Message> sent = deliver({.type = MessageType::append,
                                               .log_term = previous_term,
                                               .index = Index{3},
                                               .entries = entries_after(3, {3}),
                                               .commit = Index{commit}});
    if (sent.empty()) return "no response";
    return sent.at(0).reject ? "refused" : "accepted";
  }

  Term previous_term;
  Node node;
};

const ConfState kVoters{.voters = {n1, n2, n3}};

}  // namespace

TEST_CASE("a restarted member stops asking for its witness if the leader's match is past it") {
  // n2 is a learner or was removed, as far as it knows. The leader needs it to commit entry 3.
  for (const ConfState& conf : {ConfState{.voters = {n1}, .learners = {n2}}, {.voters = {n1}}}) {
    Restarted run{Term{2}, conf};
    CHECK(run.append(2) == "refused");
    run.heartbeat(2);
    CHECK(run.append(2) == "accepted");
  }
}

TEST_CASE("a restarted learner insists on its witness while the leader can go back to it") {
  Restarted run{Term{2}, {.voters = {n1}, .learners = {n2}}};
  for (const std::uint64_t match : {0, 1, 0}) {
    CHECK(run.append(2) == "refused");
    run.heartbeat(match);
  }
  CHECK(run.append(2) == "refused");
}

TEST_CASE("a restarted founding member follows the leader that has had its acknowledgement") {
  Restarted run{Term{1}, kVoters};
  CHECK(run.append(3) == "refused");
  run.heartbeat(0);
  CHECK(run.append(3) == "refused");
  run.heartbeat(3);
  CHECK(run.append(3) == "accepted");
  CHECK_FALSE(run.node.is_founding());
}

TEST_CASE("a founding member does not take a wiped predecessor's acknowledgement for its own") {
  Restarted run{Term{1}, kVoters, Term{1}};
  run.heartbeat(3);
  CHECK(run.append(3) == "refused");
  CHECK(run.node.is_founding());
}

TEST_CASE("a follower refuses the same append only once between two heartbeats") {
  Restarted run{Term{1}, kVoters};
  for (int heartbeats = 0; heartbeats < 2; ++heartbeats) {
    CHECK(run.append(3) == "refused");
    CHECK(run.append(3) == "no response");
    run.heartbeat(0);
  }
}

TEST_CASE("a leader repeats an append that is refused at its match only after a heartbeat") {
  Cluster cluster = elected();
  cluster.propose(n1, {"a"});
  cluster.step(n1, Unreachable{n2});
  cluster.take_network();
  const Message from_n2{.to = n1, .from = n2, .term = Term{1}};
  Message refusal = from_n2;
  refusal.type = MessageType::append_response;
  refusal.index = Index{1};
  refusal.reject = true;
  Message pulse = from_n2;
  pulse.type = MessageType::heartbeat_response;
  for (int heartbeats = 0; heartbeats < 2; ++heartbeats) {
    CHECK(cluster.step(n1, Received{refusal}).send.empty());
    const std::vector<Message> sent = cluster.step(n1, Received{pulse}).send;
    REQUIRE(sent.size() == 1);
    CHECK(sent[0].index == Index{1});  // known to match, so the leader goes back no further
  }
}
