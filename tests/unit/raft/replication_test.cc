// Raft §5.3: log replication, the logs of figure 7, and hints that find where logs diverge.
#include <set>

#include <doctest/doctest.h>

#include "tests/unit/raft/cluster.h"
#include "tests/unit/raft/members.h"

using namespace quorate;
using namespace quorate::raft;
using namespace quorate::raft::testing;

namespace {

// Members that start with these logs, n1 and on, all at the same term.
Cluster with_logs(const std::vector<std::vector<std::uint64_t>>& logs, std::uint64_t term) {
  ConfState conf;
  for (std::uint64_t id = 1; id <= logs.size(); ++id) conf.voters.emplace_back(id);
  Cluster cluster{Cluster::Options{}};
  for (std::uint64_t id = 1; id <= logs.size(); ++id) {
    DurableLog disk;
    disk.hard_state.term = Term{term};
    disk.entries = entries_after(0, logs[id - 1]);
    cluster.add(MemberId{id}, disk, conf);
  }
  return cluster;
}

Received append(std::uint64_t previous, std::uint64_t previous_term,
                const std::vector<std::uint64_t>& terms, std::uint64_t commit = 0) {
  return {{.type = MessageType::append,
           .to = n1,
           .from = n2,
           .term = Term{8},
           .log_term = Term{previous_term},
           .index = Index{previous},
           .entries = entries_after(previous, terms),
           .commit = Index{commit}}};
}

using Terms = std::vector<std::uint64_t>;

std::size_t shared_length(const Terms& a, const Terms& b) {
  return static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
}

// Raft's Log Matching property: logs that have parted never have the same term at an index again.
bool can_coexist(const Terms& a, const Terms& b) {
  for (std::size_t i = shared_length(a, b); i < std::min(a.size(), b.size()); ++i) {
    if (a[i] == b[i]) return false;
  }
  return true;
}

}  // namespace

TEST_CASE("a leader appends a proposal and sends it at once (Raft §5.3)") {
  Cluster cluster = elected();
  cluster.propose(n1, {"x"});
  const std::vector<Message> sent = cluster.take_network();
  REQUIRE(sent.size() == 2);
  for (const Message& message : sent) {
    CHECK(message.type == MessageType::append);
    CHECK(message.index == Index{1});
    CHECK(message.log_term == Term{1});
    CHECK(message.commit == Index{1});
    REQUIRE(message.entries.size() == 1);
    CHECK(message.entries[0].index == Index{2});
    CHECK(message.entries[0].data.view() == "x");
  }
  CHECK(cluster.node(n1).commit_index() == Index{1});
}

TEST_CASE("an entry commits when a majority has it, and every member applies it (Raft §5.3)") {
  Cluster cluster = elected();
  cluster.propose(n1, {"x"});
  cluster.deliver(Cluster::to(n2));
  cluster.drop(Cluster::to(n3));
  cluster.deliver(Cluster::to(n1));
  CHECK(cluster.node(n1).commit_index() == Index{2});
  CHECK(cluster.applied(n1) == Values{"x"});
  CHECK(cluster.applied(n2).empty());
  cluster.stabilize();
  CHECK(cluster.applied(n2) == Values{"x"});
}

TEST_CASE("a batch of proposals travels as one message and applies in order") {
  Cluster cluster = elected();
  cluster.propose(n1, {"a", "b", "c"});
  CHECK(cluster.network().size() == 2);
  cluster.stabilize();
  for (const MemberId id : {n1, n2, n3}) CHECK(cluster.applied(id) == Values{"a", "b", "c"});
}

TEST_CASE("a follower that was away is brought up to date (Raft §5.3)") {
  Cluster cluster = elected();
  cluster.isolate(n3);
  cluster.propose(n1, {"a", "b"});
  cluster.stabilize();
  cluster.rejoin(n3);
  cluster.tick(n1);
  cluster.stabilize();
  CHECK(cluster.applied(n3) == Values{"a", "b"});
}

TEST_CASE("without a majority nothing commits") {
  Cluster cluster = Cluster::of(5);
  cluster.elect(n1);
  for (const MemberId id : {n3, n4, n5}) cluster.isolate(id);
  cluster.propose(n1, {"x"});
  cluster.stabilize();
  CHECK(cluster.node(n1).commit_index() == Index{1});
}

TEST_CASE("a follower takes entries only behind one that it has (Raft §5.3)") {
  struct Case {
    std::uint64_t previous;
    std::uint64_t previous_term;
    std::uint64_t hint;
    std::uint64_t hint_term;
  };
  // The follower's log is 1 2 2 3.
  for (const Case& one :
       std::vector<Case>{{4, 2, 3, 2}, {4, 4, 4, 3}, {9, 7, 4, 3}, {3, 1, 1, 1}}) {
    Cluster cluster = with_logs({{1, 2, 2, 3}, {}, {}}, 8);
    cluster.step(n1, append(one.previous, one.previous_term, {8}));
    const std::vector<Message> sent = cluster.take_network();
    REQUIRE(sent.size() == 1);
    CHECK(sent[0] == Message{.type = MessageType::append_response,
                             .to = n2,
                             .from = n1,
                             .term = Term{8},
                             .log_term = Term{one.hint_term},
                             .index = Index{one.previous},
                             .reject = true,
                             .reject_hint = Index{one.hint}});
    CHECK(cluster.log(n1) == "1/1 2/2 3/2 4/3");
  }
}

TEST_CASE("entries that conflict are replaced, with all that follow them (Raft §5.3)") {
  // The leader sends the rest of each short log, after each prefix that the follower shares.
  for (const Terms& own : all_logs(3, 3)) {
    for (const Terms& theirs : all_logs(3, 3)) {
      if (!can_coexist(own, theirs)) continue;
      const std::size_t shared = shared_length(own, theirs);
      for (std::size_t previous = 0; previous <= shared; ++previous) {
        Cluster cluster = with_logs({own, {}, {}}, 8);
        const Terms rest{theirs.begin() + static_cast<long>(previous), theirs.end()};
        cluster.step(n1, append(previous, previous == 0 ? 0 : theirs[previous - 1], rest));
        // An append without news may be an old one, so the entries after it stay.
        const Terms& expected = shared == theirs.size() ? own : theirs;
        CHECK(cluster.disk(n1).entries == entries_after(0, expected));
        CHECK(cluster.node(n1).last_index() == Index{expected.size()});
        const std::vector<Message> sent = cluster.take_network();
        REQUIRE(sent.size() == 1);
        CHECK_FALSE(sent[0].reject);
        CHECK(sent[0].index == Index{theirs.size()});
      }
    }
  }
}

TEST_CASE("a follower commits up to the leader's index, but not beyond the message (Raft §5.3)") {
  struct Case {
    std::vector<std::uint64_t> terms;
    std::uint64_t commit;
    std::uint64_t expected;
  };
  // The follower's log is 1 2 2, the message is anchored at its first entry.
  for (const Case& one :
       std::vector<Case>{{{2, 2}, 3, 3}, {{2}, 3, 2}, {{}, 3, 1}, {{2, 2}, 9, 3}}) {
    Cluster cluster = with_logs({{1, 2, 2}, {}, {}}, 8);
    cluster.step(n1, append(1, 1, one.terms, one.commit));
    CHECK(cluster.node(n1).commit_index() == Index{one.expected});
  }
}

TEST_CASE("an append that ends below the commit index is acknowledged only up to its end") {
  Cluster cluster = with_logs({{1, 2, 2}, {}, {}}, 8);
  cluster.step(n1, append(3, 2, {}, 3));
  cluster.take_network();
  cluster.step(n1, append(1, 1, {2}));
  const std::vector<Message> sent = cluster.take_network();
  CHECK(only(sent, MessageType::append_response)->index == Index{2});
}

TEST_CASE("a new leader makes every log of figure 7 its own (Raft §5.3)") {
  const std::vector<std::uint64_t> leader{1, 1, 1, 4, 4, 5, 5, 6, 6, 6};
  Cluster cluster = with_logs({leader,
                               {1, 1, 1, 4, 4, 5, 5, 6, 6},
                               {1, 1, 1, 4},
                               {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6},
                               {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7},
                               {1, 1, 1, 4, 4, 4, 4},
                               {1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3}},
                              7);
  // The members with newer logs (c and d of the figure) do not vote for n1; the others do.
  cluster.elect(n1);
  const std::string expected = "1/1 2/1 3/1 4/4 5/4 6/5 7/5 8/6 9/6 10/6 11/8";
  for (const MemberId id : cluster.ids()) {
    CHECK(cluster.log(id) == expected);
    CHECK(cluster.node(id).commit_index() == Index{11});
  }
}

namespace {

// How many rejections a new leader gets before the follower's log matches its own.
long rejections(const Terms& leader, const Terms& follower, bool has_terms_in_hints) {
  Cluster cluster = with_logs({leader, follower, {}}, 4);
  cluster.campaign(n1);
  cluster.stabilize({n1, n3});
  long rejected = 0;
  for (int round = 0; round < 100 && !cluster.network().empty(); ++round) {
    rejected += std::ranges::count_if(cluster.network(), [](const Message& message) {
      return message.type == MessageType::append_response && message.from == n2 && message.reject;
    });
    for (Message& message : cluster.take_network()) {
      if (message.type == MessageType::append_response && message.reject && !has_terms_in_hints) {
        message.log_term = {};
        message.reject_hint = cluster.node(message.from).last_index();
      }
      cluster.step(message.to, Received{message});
    }
  }
  CHECK(cluster.log(n2) == cluster.log(n1));
  return rejected;
}

}  // namespace

TEST_CASE("a follower's stray entries cost the leader one probe for each term, not each entry") {
  for (const Terms& leader : all_logs(4, 3)) {
    for (const Terms& follower : all_logs(4, 3)) {
      if (!can_coexist(leader, follower)) continue;
      const auto shared = static_cast<long>(shared_length(leader, follower));
      const std::set<std::uint64_t> stray_terms{follower.begin() + shared, follower.end()};
      // One more probe may find only that the follower's log is shorter.
      CHECK(rejections(leader, follower, true) <= std::ssize(stray_terms) + 1);
    }
  }
  CHECK(rejections(Terms(50, 2), Terms(40, 1), true) == 1);
  CHECK(rejections(Terms(50, 2), Terms(60, 3), true) == 1);
}

TEST_CASE("with etcd 3.4's hints, which name no term, a leader goes back one entry at a time") {
  for (const Terms& leader : all_logs(3, 3)) {
    for (const Terms& follower : all_logs(3, 3)) {
      if (!can_coexist(leader, follower)) continue;
      const auto stray = std::ssize(follower) - static_cast<long>(shared_length(leader, follower));
      CHECK(rejections(leader, follower, false) <= stray + 1);
    }
  }
}

TEST_CASE("a heartbeat's commit index does not exceed the follower's known match") {
  Cluster cluster = elected();
  cluster.isolate(n3);
  cluster.propose(n1, {"a", "b"});
  cluster.stabilize();
  REQUIRE(cluster.node(n1).commit_index() == Index{3});
  cluster.rejoin(n3);
  cluster.tick(n1);
  const std::vector<Message> sent = cluster.take_network();
  REQUIRE(count(sent, MessageType::heartbeat) == 2);
  CHECK(sent[0].commit == Index{3});
  CHECK(sent[1].to == n3);
  CHECK(sent[1].commit == Index{1});
}

TEST_CASE("messages that come late, twice or in another order do no harm (Raft §5.3)") {
  Cluster cluster = elected();
  cluster.propose(n1, {"a"});
  cluster.propose(n1, {"b"});
  cluster.propose(n1, {"c"});
  std::vector<Message> sent = cluster.take_network();
  std::ranges::reverse(sent);
  for (int times = 0; times < 2; ++times) {
    for (const Message& message : sent) cluster.inject(message);
    cluster.stabilize();
  }
  cluster.tick(n1);
  cluster.stabilize();
  for (const MemberId id : {n1, n2, n3}) CHECK(cluster.applied(id) == Values{"a", "b", "c"});
}

TEST_CASE("a follower does not respond to an append that only brings the commit index") {
  Cluster cluster = elected();
  cluster.propose(n1, {"a"});
  cluster.deliver(Cluster::to(n2));
  cluster.deliver(Cluster::to(n3));
  SUBCASE("all responses arrive") {
    cluster.deliver(Cluster::to(n1));
  }
  SUBCASE("a lost response is made up for after the next heartbeat") {
    cluster.drop([](const Message& message) { return message.from == n3; });
    cluster.deliver(Cluster::to(n1));
  }
  cluster.deliver(Cluster::any());
  CHECK(cluster.applied(n2) == std::vector<std::string>{"a"});
  CHECK(cluster.applied(n3) == std::vector<std::string>{"a"});
  CHECK(cluster.network().empty());
  cluster.tick(n1);
  cluster.stabilize();
  for (const auto& peer : cluster.node(n1).progress()) {
    CHECK(peer.match == cluster.node(n1).last_index());
  }
}
