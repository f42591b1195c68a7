#include "server/replica/core/election_log.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::replica;
using raft::Node;

namespace {

class Lines final : public LogSink {
 public:
  void write(LogLevel /*level*/, const LogMessage& message, LogFields fields) override {
    std::string line{message.text};
    for (const LogField& field : fields) {
      if (const auto* const text = std::get_if<std::string_view>(&field.value)) {
        line += "; " + std::string{field.name} + "=" + std::string{*text};
      }
    }
    lines.push_back(line);
  }
  bool have(std::string_view line) const { return std::ranges::find(lines, line) != lines.end(); }

  std::vector<std::string> lines;
};

raft::Restored with_entries(std::uint64_t count) {
  raft::Restored restored;
  restored.hard_state = {Term{1}, {}, Index{1}};
  for (std::uint64_t i = 1; i <= count; ++i) restored.entries.push_back({Term{1}, Index{i}});
  restored.applied = Index{1};
  restored.conf.voters = {MemberId{1}, MemberId{2}, MemberId{3}};
  return restored;
}

struct Member {
  Member(std::uint64_t id, std::uint64_t entries)
      : node{{.id = MemberId{id}}, Rng{id}, with_entries(entries)} {}

  Node node;
  std::shared_ptr<Lines> said = std::make_shared<Lines>();  // shared with `log`
  ElectionLog log{node, Log{said, LogLevel::info}};
};

// Messages arrive at once, and disks write at once.
class Cluster {
 public:
  Cluster(std::uint64_t entries_1, std::uint64_t entries_2, std::uint64_t entries_3) {
    const std::uint64_t entries[] = {entries_1, entries_2, entries_3};
    for (std::uint64_t id = 1; id <= 3; ++id) {
      members_.emplace(MemberId{id}, std::make_unique<Member>(id, entries[id - 1]));
    }
  }

  void step(std::uint64_t id, const raft::Event& event) {
    Member& member = *members_.at(MemberId{id});
    const raft::Actions actions = member.node.step(event);
    if (actions.soft_state) member.log.changed();
    if (const auto* const received = std::get_if<raft::Received>(&event)) {
      member.log.heard(received->message);
    }
    if (actions.persist) step(id, raft::Persisted{actions.persist->id});
    for (const raft::Message& message : actions.send) {
      step(message.to.value(), raft::Received{message});
    }
  }
  const Lines& said_by(std::uint64_t id) const { return *members_.at(MemberId{id})->said; }

 private:
  std::map<MemberId, std::unique_ptr<Member>> members_;
};

}  // namespace

TEST_CASE("each member logs the candidates, its vote and the leader") {
  Cluster cluster{3, 3, 3};
  cluster.step(1, raft::Campaign{});
  CHECK(cluster.said_by(1).have("1 became pre-candidate at term 1"));
  CHECK(cluster.said_by(1).have("1 became leader at term 2"));
  CHECK(cluster.said_by(1).have("raft.node: 1 elected leader 1 at term 2"));
  CHECK(cluster.said_by(2).have(
      "2 [logterm: 1, index: 3, vote: 1] cast MsgVote for 1 [logterm: 1, index: 3] at term 2"));
  CHECK(cluster.said_by(2).have("raft.node: 2 elected leader 1 at term 2"));
}

TEST_CASE("a refused vote is logged once, with its reason") {
  Cluster cluster{2, 3, 3};
  cluster.step(1, raft::Campaign{});
  cluster.step(1, raft::Campaign{});
  const std::string refusal =
      "2 [logterm: 1, index: 3, vote: 0] rejected MsgPreVote from 1 [logterm: 1, index: 2] at term "
      "1; reason=this member's Raft log is newer";
  CHECK(std::ranges::count(cluster.said_by(2).lines, refusal) == 1);
}

TEST_CASE("a leadership transfer is not logged as a lost leader") {
  Cluster cluster{3, 3, 3};
  cluster.step(1, raft::Campaign{});
  cluster.step(1, raft::TransferAsked{MemberId{2}});
  CHECK(cluster.said_by(2).have(
      "2 [term 2] received MsgTimeoutNow from 1 and starts an election to get leadership"));
  CHECK(cluster.said_by(2).have("2 became leader at term 3"));
}
