// Members that lag get compacted entries from the leader's disk instead of a snapshot.
#include <algorithm>

#include <doctest/doctest.h>

#include "tests/unit/raft/cluster.h"
#include "tests/unit/raft/members.h"

using namespace quorate;
using namespace quorate::raft;
using namespace quorate::raft::testing;

namespace {

struct Lagging {
  // n3 has entry 1. It has missed "a" and "b" in term 1, and "c" in term 2.
  explicit Lagging(Index stored_after) {
    cluster.isolate(n3);
    cluster.propose(n1, {"a", "b"});
    cluster.stabilize();
    cluster.step(n1, TransferAsked{n2});
    cluster.stabilize();
    cluster.propose(n2, {"c"});
    cluster.stabilize();
    cluster.step(n2, Compacted{Index{5}, stored_after});
    cluster.rejoin(n3);
    cluster.tick(n2);
  }

  // Delivers messages until n2 sends a snapshot, or all are delivered.
  void run(bool has_entries) {
    while (!cluster.network().empty() && !sends_snapshot) {
      for (Message& message : cluster.take_network()) {
        sends_snapshot = sends_snapshot || message.type == MessageType::snapshot;
        const MemberId to = message.to;
        respond(cluster.step(to, Received{std::move(message)}), has_entries);
      }
    }
  }
  void respond(const Actions& actions, bool has_entries) {
    for (const Fetch& fetch : actions.fetches) {
      Fetched fetched{fetch.peer, fetch.first, {}};
      for (const Entry& entry : cluster.disk(n2).entries) {
        if (!has_entries || entry.index < fetch.first || entry.index > fetch.last) continue;
        CHECK(entry.term == fetch.term);
        fetched.entries.push_back(entry);
      }
      respond(cluster.step(n2, fetched), has_entries);
    }
  }

  Cluster cluster = elected();
  bool sends_snapshot = false;
};

}  // namespace

TEST_CASE("a leader fetches the compacted entries of each term for a follower") {
  Lagging lagging{Index{1}};
  lagging.run(true);
  CHECK_FALSE(lagging.sends_snapshot);
  CHECK(lagging.cluster.applied(n3) == std::vector<std::string>{"a", "b", "c"});
}

TEST_CASE("a leader sends a snapshot if the follower lags behind the stored entries") {
  Lagging lagging{Index{2}};
  lagging.run(true);
  CHECK(lagging.sends_snapshot);
}

TEST_CASE("a leader sends a snapshot if a fetch fails") {
  Lagging lagging{Index{1}};
  lagging.run(false);
  CHECK(lagging.sends_snapshot);
}

TEST_CASE("fetched entries are not sent after a change of leader or to a removed member") {
  Lagging lagging{Index{1}};
  Cluster& cluster = lagging.cluster;
  cluster.isolate(n3);
  SUBCASE("another member leads") {
    cluster.step(n2, TransferAsked{n1});
  }
  SUBCASE("the follower is removed") {
    cluster.change(n2, "remove n3");
  }
  cluster.stabilize();
  cluster.rejoin(n3);
  cluster.step(n2, Fetched{n3, Index{2}, {Entry{Term{1}, Index{2}}}});
  CHECK(cluster.network().empty());
}
