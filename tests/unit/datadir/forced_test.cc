// --force-new-cluster on logs that a test with real processes cannot produce reliably.
#include <doctest/doctest.h>

#include "proto/raft.pb.h"
#include "server/datadir/open/data_dir.h"
#include "server/datadir/roster.h"
#include "server/membership/member_json.h"
#include "tests/unit/datadir/received_state.h"

using namespace quorate;
using namespace quorate::datadir;
using namespace quorate::datadir::testing;

namespace {

constexpr MemberId kOwnId{9};
constexpr const char* kOwnUrl = "http://own:2380";

// The directory of member 9, which has joined a cluster and not applied anything.
class Joined : public Directory {
 public:
  // Entries are uncommitted, and of term 1.
  void log(raftpb::ConfChangeType type, std::uint64_t id, const std::string& url = {}) {
    membership::Member member;
    member.id = MemberId{id};
    member.peer_urls = {url};
    raftpb::ConfChange change;
    change.set_type(type);
    change.set_node_id(id);
    change.set_context(to_json(member));
    batch_.entries.push_back({Term{1}, Index{batch_.entries.size() + 1},
                              raft::EntryType::conf_change,
                              SharedBytes{change.SerializeAsString()}});
  }

  void write() {
    DataDir data = open([] { return FirstCluster{wal::Identity{ClusterId{5}, kOwnId}}; });
    batch_.hard_state = raft::HardState{Term{1}, {}, {}};
    append(data, batch_);
  }

  DataDir force() {
    const Settings settings{.layout = place,
                            .wal_segment_bytes = 1 << 20,
                            .is_left_alone = true,
                            .first_cluster = unasked,
                            .name = "own",
                            .peer_urls = {Url::parse(kOwnUrl).value()}};
    DataDir data = open_data_dir(settings, loop, wall_clock_, Log{});
    append(data, *data.bootstrap);
    return data;
  }

  // Forces twice, and then starts as usual. Returns the id of the member, now the only one.
  MemberId force_and_check() {
    write();
    const MemberId id = force().identity.member;
    CHECK(force().bootstrap->entries.empty());
    const DataDir data = open();
    const Roster roster = at_log_end(read_roster(data.raft, data.state.buckets).value(), data.raft);
    CHECK(data.identity.member == id);
    CHECK(roster.conf == raft::ConfState{.voters = {id}});
    REQUIRE(roster.members.size() == 1);
    CHECK(roster.members.list()[0].peer_urls == std::vector<std::string>{kOwnUrl});
    CHECK(data.raft.hard_state.commit == data.raft.entries.back().index);
    return id;
  }

 private:
  raft::Persist batch_;
  SystemClock wall_clock_;
};

}  // namespace

TEST_CASE("a forced member ends as the only voter, whatever its log says of it") {
  Joined member;
  member.log(raftpb::ConfChangeAddNode, 1, "http://one:2380");
  SUBCASE("the member does not know of its own addition") {
    CHECK(member.force_and_check() == kOwnId);
  }
  SUBCASE("the member that it replaces still has its address") {
    member.log(raftpb::ConfChangeUpdateNode, 1, kOwnUrl);
    CHECK(member.force_and_check() == kOwnId);
  }
  SUBCASE("its addition as a learner, and that of another member, are not committed") {
    member.log(raftpb::ConfChangeAddLearnerNode, 9, kOwnUrl);
    member.log(raftpb::ConfChangeAddNode, 2, "http://two:2380");
    CHECK(member.force_and_check() == kOwnId);
  }
  SUBCASE("an older version has forced it as a learner, and tried to remove the last voter") {
    member.log(raftpb::ConfChangeAddLearnerNode, 9, kOwnUrl);
    member.log(raftpb::ConfChangeRemoveNode, 1);
    CHECK(member.force_and_check() == kOwnId);
  }
  SUBCASE("its own removal is the last entry") {
    member.log(raftpb::ConfChangeAddNode, 9, kOwnUrl);
    member.log(raftpb::ConfChangeRemoveNode, 9);
    CHECK(member.force_and_check() != kOwnId);
  }
}

// The entries have no limit, as etcd writes them. The replica takes one learner by default.
TEST_CASE("a forced member removes a member that took the address of a refused learner") {
  Joined member;
  member.log(raftpb::ConfChangeAddNode, 9, kOwnUrl);
  member.log(raftpb::ConfChangeAddLearnerNode, 2, "http://two:2380");
  member.log(raftpb::ConfChangeAddLearnerNode, 3, "http://three:2380");
  member.log(raftpb::ConfChangeAddNode, 4, "http://three:2380");
  member.write();
  const DataDir data = member.force();
  std::vector<std::uint64_t> removed;
  for (const raft::Entry& entry : data.bootstrap->entries) {
    raftpb::ConfChange change;
    REQUIRE(change.ParseFromString(std::string{entry.data.view()}));
    if (change.type() == raftpb::ConfChangeRemoveNode) removed.push_back(change.node_id());
  }
  CHECK(removed == std::vector<std::uint64_t>{2, 4});
}

TEST_CASE("a member that has received nothing cannot be forced, and still starts as usual") {
  Joined member;
  member.write();
  CHECK_THROWS_WITH(member.force(), doctest::Contains("has not received any data yet"));
  CHECK(member.open().raft.entries.empty());
}

TEST_CASE("a forced member keeps a snapshot that it has received and not installed") {
  Joined member;
  member.log(raftpb::ConfChangeAddNode, 1, "http://one:2380");
  member.write();
  REQUIRE(member.receive(sqlite_snapshot(), replica::SnapshotFormat::sqlite).has_value());
  const DataDir data = member.force();
  CHECK(data.raft.applied == kPlace.index);
  CHECK(keys_of(data) == std::vector<std::string>{"a", "a", "a", "b", "b"});
  const Roster roster = at_log_end(read_roster(data.raft, data.state.buckets).value(), data.raft);
  CHECK(roster.conf == raft::ConfState{.voters = {kOwnId}});
}
