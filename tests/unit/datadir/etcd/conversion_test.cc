// Takes over directories in the states that a crash of etcd leaves only rarely.
#include <fcntl.h>
#include <sys/file.h>

#include <doctest/doctest.h>

#include "common/byte_order.h"
#include "common/fs/descriptor.h"
#include "common/sys/event_loop.h"
#include "server/datadir/etcd/export_member.h"
#include "server/datadir/etcd/switch_over.h"
#include "server/datadir/etcd/take_over.h"
#include "server/datadir/etcd/to_etcd.h"
#include "server/replica/apply/conf_state_json.h"
#include "tests/unit/datadir/etcd/crafted_log.h"
#include "tests/unit/datadir/etcd/real_files.h"
#include "tests/unit/datadir/file_changes.h"
#include "tests/unit/datadir/sample_snapshot.h"

using namespace quorate;
using namespace quorate::datadir;
using namespace quorate::datadir::etcd;
using namespace quorate::datadir::etcd::testing;
using datadir::testing::SampleSnapshot;
using datadir::testing::write_file;
namespace fs = std::filesystem;

namespace {

// A member of etcd 3.5 with a snapshot at entry 3, and the entries up to 5.
struct CraftedMember {
  CraftedMember() {
    fs::create_directories(place.wal);
    fs::create_directories(snap);
    log.entries(1, 5, 1);
    log.hard_state(1, 0, 3);
    add_snapshot(3, 1);
    set_applied(3, 1);
  }

  void add_snapshot(std::uint64_t index, std::uint64_t term) {
    const raft::SnapshotMeta meta{Index{index}, Term{term}, {.voters = {CraftedLog::kMember}}};
    write_file(snap / snap_file_name(meta.index, meta.term),
               encode_snap_file({meta, kCraftedDocument}));
    log.snapshot(index, term);
  }
  // Afterwards the WAL cannot stand in for the .snap file.
  void purge_log() {
    log = {};
    log.snapshot(3, 1);
    log.entries(4, 5, 1);
    log.hard_state(1, 0, 3);
  }

  void set_applied(std::uint64_t index, std::uint64_t term) {
    append_big_endian(index, database.buckets["meta"]["consistent_index"] = {});
    append_big_endian(term, database.buckets["meta"]["term"] = {});
  }
  void be_version(const std::string& version) {
    database.buckets["cluster"]["clusterVersion"] = version;
    database.buckets["members"]["a1"] = R"({"id":161,"peerURLs":["http://m161:2380"]})";
  }
  void add_v2_put(std::uint64_t index, const std::string& key, const std::string& value = "v") {
    log.entry(index, 1, v2store::encode_command({.key = key, .value = SharedBytes{value}}));
  }
  void add_change(std::uint64_t index, raftpb::ConfChangeType type, std::uint64_t id,
                  std::string_view more_json = {}) {
    log.entry(index, 1, change_data(type, id, more_json), raftpb::EntryConfChange);
  }
  void list_voter(std::uint64_t id) {
    const std::string number = std::to_string(id);
    database.buckets["members"][number] =
        R"({"id":)" + number + R"(,"peerURLs":["http://m)" + number + R"(:2380"]})";
  }
  void write() const {
    write_file(place.wal / log_file_name(0, Index{}), log.bytes());
    write_file(place.etcd_backend, database.image());
  }

  DataDir take_over() {
    write();
    return opened(place, loop);
  }
  void check_refused(const char* words) {
    write();
    const Files before = files_in(place.member);
    CHECK_THROWS_WITH((void)opened(place, loop), doctest::Contains{words});
    CHECK(files_in(place.member) == before);
  }
  Status roll_back() const {
    const auto given = give_back(place, [](std::uint64_t, std::uint64_t) { return Status{}; });
    return given ? Status{} : given.error();
  }

  void check_starts_with_all_data() {
    const DataDir data = opened(place, loop);
    std::size_t rows = 0;
    data.backend->load_rows([&](const mvcc::Row&) { ++rows; });
    CHECK(rows == database.rows.size());
    CHECK(data.raft.hard_state == raft::HardState{Term{1}, {}, Index{3}});
    CHECK(data.raft.entries.size() == 2);
  }

  doctest::String refusal_of_rollback() {
    (void)take_over();
    const auto given = roll_back();
    REQUIRE_FALSE(given.has_value());
    CHECK(opened(place, loop).identity.member == CraftedLog::kMember);
    return given.error().message.c_str();
  }

  TempDir dir;
  Layout place{dir.path() / "data", {}};
  fs::path snap = place.member / "snap";
  CraftedLog log;
  SampleSnapshot database;
  EventLoop loop;
};

std::string stored(const DataDir& data, replica::Bucket bucket, std::string_view key) {
  for (const auto& pair : data.state.buckets) {
    if (pair.bucket == bucket && pair.key == key) return *pair.value;
  }
  return "missing";
}

}  // namespace

TEST_CASE_FIXTURE(CraftedMember,
                  "term, vote and uncommitted entries survive the conversion in both directions") {
  log.entry(6, 2);
  log.hard_state(7, 0xb2, 4);
  write();
  for (int round = 0; round < 2; ++round) {
    {
      const DataDir data = opened(place, loop);
      CHECK(data.identity == wal::Identity{CraftedLog::kCluster, CraftedLog::kMember});
      CHECK(data.raft.hard_state == raft::HardState{Term{7}, MemberId{0xb2}, Index{4}});
      CHECK(data.raft.applied == Index{3});
      CHECK(data.raft.entries == std::vector<raft::Entry>{{Term{1}, Index{4}},
                                                          {Term{1}, Index{5}},
                                                          {Term{2}, Index{6}}});
    }
    REQUIRE(roll_back().has_value());
  }
}

TEST_CASE_FIXTURE(CraftedMember, "a write that lost its hard state raises the term") {
  log.hard_state(1, 0xb2, 3);
  log.entry(6, 2);
  set_applied(5, 1);
  CHECK(take_over().raft.hard_state == raft::HardState{Term{2}, MemberId{}, Index{5}});
}

TEST_CASE_FIXTURE(CraftedMember,
                  "v2 requests and members are replayed up to the database's index") {
  add_v2_put(6, "/1/before");
  add_change(7, raftpb::ConfChangeAddNode, 2);
  add_change(8, raftpb::ConfChangeAddLearnerNode, 3);
  add_change(9, raftpb::ConfChangeAddLearnerNode, 4);  // etcd has refused a second learner
  add_change(10, raftpb::ConfChangeRemoveNode, 2);
  add_v2_put(11, "/1/after");
  set_applied(10, 1);
  database.buckets["members"]["9"] = R"({"id":9,"peerURLs":["http://before-a-restore:2380"]})";
  const DataDir data = take_over();
  CHECK(data.raft.conf == raft::ConfState{{CraftedLog::kMember}, {MemberId{3}}});
  CHECK(stored(data, replica::Bucket::members, "3") ==
        R"({"id":3,"peerURLs":["http://m3:2380"],"isLearner":true})");
  CHECK(stored(data, replica::Bucket::members, "9") == "missing");
  CHECK(stored(data, replica::Bucket::members_removed, "2") == "removed");
  CHECK(stored(data, replica::Bucket::cluster, "clusterVersion") == "3.5.0");
  v2store::Store keys;
  REQUIRE(data.state.v2_store(keys).has_value());
  CHECK(keys.tree().find("/1/before") != nullptr);
  CHECK(keys.tree().find("/1/after") == nullptr);
  CHECK(data.raft.entries.size() == 1);
}

TEST_CASE_FIXTURE(CraftedMember, "a database that etcd has received but not installed") {
  const SampleSnapshot old = database;
  set_applied(90, 2);
  database.rows.push_back(datadir::testing::put({Revision{7}}, 7, 1, "received", "yes"));
  write_file(snap / "000000000000005a.snap.db", database.image());
  database = old;
  add_snapshot(90, 2);
  SUBCASE("the database counts once the log has committed its snapshot") {
    log.hard_state(2, 0, 90);
    const DataDir data = take_over();
    CHECK(data.raft.applied == Index{90});
    std::size_t rows = 0;
    data.backend->load_rows([&](const mvcc::Row&) { ++rows; });
    CHECK(rows == old.rows.size() + 1);
  }
  SUBCASE("the database does not count before that commit") {
    CHECK(take_over().raft.applied == Index{3});
  }
  SUBCASE("the database must not be missing") {
    log.hard_state(2, 0, 90);
    fs::remove(snap / "000000000000005a.snap.db");
    check_refused("the WAL begins after entry 90");
  }
}

TEST_CASE_FIXTURE(CraftedMember, "a database that is ahead of its log is refused") {
  SUBCASE("the applied entry is beyond the end of the log") {
    set_applied(8, 2);
  }
  SUBCASE("the applied entry replaces an entry of the log") {
    log.entries(6, 9, 1);
    set_applied(8, 2);
  }
  check_refused("has applied entry 8, which its WAL lacks. Give etcd's --wal-dir");
  be_version("3.6.0");  // the log could be an old copy, without the newest vote
  check_refused("has applied entry 8, which its WAL lacks. Give etcd's --wal-dir");
}

TEST_CASE_FIXTURE(CraftedMember, "a former member in a database of 3.6 does not become a voter") {
  be_version("3.6.0");
  database.buckets["members"]["3"] = R"({"id":3,"peerURLs":["http://m3:2380"]})";
  check_refused("run `etcdctl member remove 3`");
  database.buckets["members"].erase("3");
  CHECK(take_over().raft.conf == raft::ConfState{{CraftedLog::kMember}});
}

TEST_CASE_FIXTURE(CraftedMember, "two learners that etcd has taken and promoted stay voters") {
  SUBCASE("in a cluster of 3.6") {
    be_version("3.6.0");
  }
  SUBCASE("in a cluster of 3.5, whose members were etcd 3.6") {
    be_version("3.5.0");
  }
  for (const std::uint64_t id : {2, 3}) list_voter(id);
  add_change(6, raftpb::ConfChangeAddLearnerNode, 2);
  add_change(7, raftpb::ConfChangeAddLearnerNode, 3);
  add_change(8, raftpb::ConfChangeAddNode, 2, R"(,"isPromote":true)");
  add_change(9, raftpb::ConfChangeAddNode, 3, R"(,"isPromote":true)");
  set_applied(9, 1);
  CHECK(take_over().raft.conf == raft::ConfState{{MemberId{2}, MemberId{3}, CraftedLog::kMember}});
}

TEST_CASE_FIXTURE(CraftedMember,
                  "a voter that Raft has removed since the snapshot is a former one") {
  be_version("3.6.0");
  list_voter(3);
  add_change(6, raftpb::ConfChangeAddNode, 3);
  add_change(7, raftpb::ConfChangeRemoveNode, 3);
  set_applied(7, 1);
  check_refused("run `etcdctl member remove 3`");
}

TEST_CASE_FIXTURE(CraftedMember, "a member that served only v2 is not empty without its log") {
  fs::remove_all(place.wal);
  fs::remove(snap / snap_file_name(Index{3}, Term{1}));
  database.rows.clear();
  database.buckets.clear();
  database.buckets["cluster"]["clusterVersion"] = "3.4.0";
  write_file(place.etcd_backend, database.image());
  CHECK_THROWS_WITH((void)opened(place, loop), doctest::Contains{"its WAL is missing"});
}

TEST_CASE_FIXTURE(CraftedMember, "from 3.6 on, the members come from the database") {
  be_version("3.7.0");
  database.buckets["members"]["3"] = R"({"id":3,"peerURLs":["http://m3:2380"],"isLearner":true})";
  fs::remove(snap / snap_file_name(Index{3}, Term{1}));
  CHECK(take_over().raft.conf == raft::ConfState{{CraftedLog::kMember}, {MemberId{3}}});
}

TEST_CASE_FIXTURE(CraftedMember, "an older .snap file stands in for a corrupt one") {
  add_v2_put(6, "/1/key");
  log.hard_state(1, 0, 6);
  add_snapshot(6, 1);
  set_applied(6, 1);
  write_file(snap / snap_file_name(Index{6}, Term{1}), "damaged");
  v2store::Store keys;
  const DataDir data = take_over();
  REQUIRE(data.state.v2_store(keys).has_value());
  CHECK(keys.tree().find("/1/key") != nullptr);
}

TEST_CASE_FIXTURE(CraftedMember, "a compaction that etcd has not finished stays scheduled") {
  database.buckets["meta"]["scheduledCompactRev"] = replica::encode_revision(Revision{5});
  database.buckets["meta"]["finishedCompactRev"] = replica::encode_revision(Revision{2});
  const DataDir data = take_over();
  for (const char* key : {"scheduledCompactRev", "finishedCompactRev"}) {
    CHECK(stored(data, replica::Bucket::meta, key) == database.buckets["meta"][key]);
  }
}

TEST_CASE_FIXTURE(CraftedMember, "a takeover refuses what it cannot convert, and changes nothing") {
  SUBCASE("a later version") {
    be_version("3.8.0");
    check_refused("it is from etcd version 3.8.0");
  }
  SUBCASE("an earlier version") {
    add_v2_put(6, "/0/version", "3.3.0");
    set_applied(6, 1);
    check_refused("Upgrade all members to etcd 3.4 first");
  }
  SUBCASE("an unknown request") {
    std::string request;
    wire::append_bytes(7777, "", request);
    log.entry(6, 1, request);
    check_refused("Raft log entry 6 cannot be applied");
  }
  SUBCASE("a corrupt lease") {
    database.buckets["lease"]["x"] = "\xff";
    check_refused("db cannot be used");
  }
  SUBCASE("a corrupt user") {
    database.buckets["authUsers"]["x"] = "\xff";
    check_refused("db cannot be used");
  }
  SUBCASE("data of Quorate beside it") {
    write_file(place.backend.string() + "-wal", "");
    check_refused("data of both etcd and Quorate");
  }
  SUBCASE("a wrong --wal-dir") {
    write();
    CHECK_THROWS_WITH((void)opened({place.root, dir.path() / "other"}, loop),
                      doctest::Contains{"its WAL is missing"});
    CHECK_FALSE(fs::exists(dir.path() / "other"));
  }
  SUBCASE("a lock on the log alone, as while etcd replaces its database") {
    write();
    const auto file = Descriptor::open(place.wal / log_file_name(0, Index{}), O_RDWR);
    struct ::flock whole {};
    whole.l_type = F_WRLCK;
    REQUIRE(::fcntl(file.get(), F_OFD_SETLK, &whole) == 0);
    check_refused("is in use by a running etcd");
  }
}

TEST_CASE_FIXTURE(CraftedMember, "a rollback refuses data that etcd would lose or crash on") {
  SUBCASE("bytes that are not UTF-8 in v2") {
    add_v2_put(6, "/1/key", "\xff");
    set_applied(6, 1);
    CHECK(refusal_of_rollback() == doctest::Contains{"is not UTF-8"});
  }
  SUBCASE("keys of v2 in a cluster of 3.6") {
    add_v2_put(6, "/1/key");
    add_v2_put(7, "/0/version", "3.6.0");
    set_applied(6, 1);
    CHECK(refusal_of_rollback() == doctest::Contains{"which etcd 3.6 does not support"});
  }
  SUBCASE("a request of v2 in the log of such a cluster") {
    be_version("3.6.0");
    add_v2_put(6, "/1/key");
    CHECK(refusal_of_rollback() == doctest::Contains{"etcd 3.6 cannot apply Raft log entry 6"});
  }
}

TEST_CASE_FIXTURE(CraftedMember, "a takeover names the corrupt part of etcd's files") {
  constexpr std::uint64_t kHuge = std::uint64_t{1} << 63;
  const fs::path snap_file = snap / snap_file_name(Index{3}, Term{1});
  SUBCASE("the applied index") {
    set_applied(kHuge, 1);
    check_refused("its consistent_index is corrupt");
  }
  SUBCASE("the term") {
    log.hard_state(kHuge, 0, 3);
    check_refused("the record of a term and vote cannot be read");
  }
  SUBCASE("the term of a snapshot") {
    log.snapshot(3, kHuge);
    check_refused("the record of a snapshot cannot be read");
  }
  SUBCASE("a conf change, before and after it was applied") {
    log.entry(6, 1, "\xff", raftpb::EntryConfChange);
    check_refused("entry 6 cannot be applied: it is a conf change");
    set_applied(6, 1);
    check_refused("entry 6 cannot be applied: it is a conf change");
  }
  SUBCASE("the .snap file") {
    purge_log();
    const std::vector self{CraftedLog::kMember};
    write_file(snap_file, encode_snap_file({{Index{2}, Term{1}, {self}}, kCraftedDocument}));
    check_refused("does not match its name");
    write_file(snap_file, encode_snap_file({{Index{3}, Term{1}, {self, self}}, kCraftedDocument}));
    check_refused("its member list is invalid");
  }
  SUBCASE("the compacted revision") {
    database.buckets["meta"]["finishedCompactRev"] = replica::encode_revision(Revision{INT64_MAX});
    check_refused("its compacted revision is out of range");
  }
  SUBCASE("the members") {
    be_version("3.7.0");
    database.buckets["members"]["a1"] = "{";
    check_refused("db cannot be used");
    database.buckets["members"].clear();
    check_refused("voter");
  }
  SUBCASE("a key") {
    database.buckets["key"]["no revision"] = "x";
    check_refused("db cannot be used");
  }
}

TEST_CASE_FIXTURE(CraftedMember, "a takeover names what keeps it from moving the files") {
  SUBCASE("the directory of a proxy") {
    fs::create_directory(place.root / "proxy");
    check_refused("is left over from an etcd proxy");
  }
  SUBCASE("a file with the name of the switch file") {
    write_file(place.root / "proxy", "notes 1\n");
    check_refused("belongs to neither Quorate nor etcd");
  }
  SUBCASE("a switch file that cannot be examined") {
    fs::create_symlink("proxy", place.root / "proxy");
    check_refused("proxy: Too many levels of symbolic links");
  }
  SUBCASE("a link to the database's directory") {
    fs::rename(snap, place.member / "elsewhere");
    fs::create_symlink("elsewhere", snap);
    check_refused("is a link or a mount point");
  }
  SUBCASE("a WAL at the top of the data directory") {
    place.wal = place.root;
    check_refused("the WAL needs a directory of its own");
  }
}

TEST_CASE_FIXTURE(CraftedMember, "a .snap file alone counts as etcd's data") {
  CHECK_THROWS_WITH((void)opened(place, loop), doctest::Contains{"its WAL is missing"});
}

TEST_CASE_FIXTURE(CraftedMember, "an export refuses what a takeover refuses") {
  const auto error = [&]() -> doctest::String {
    const auto go_on = [](auto...) { return Status{}; };
    return export_member(place, dir.path(), go_on, go_on).error().message.c_str();
  };
  be_version("3.8.0");
  write();
  CHECK(error() == doctest::Contains{"it is from etcd version 3.8.0"});
  write_file(place.backend, "");
  CHECK(error() == doctest::Contains{"data of both etcd and Quorate"});
}

TEST_CASE_FIXTURE(CraftedMember, "a rollback keeps unapplied entries if that etcd knows them") {
  std::string auth_status;  // since etcd 3.5
  wire::append_bytes(1013, "", auth_status);
  SUBCASE("3.4") {
    add_v2_put(6, "/0/version", "3.4.0");
    set_applied(6, 1);
    log.entry(7, 1, auth_status);
    CHECK(refusal_of_rollback() == doctest::Contains{"etcd 3.4 cannot apply Raft log entry 7"});
  }
  SUBCASE("3.5") {
    log.entry(6, 1, auth_status);
    add_v2_put(7, "/1/large", std::string(1 << 20, 'x'));
    add_change(8, raftpb::ConfChangeAddNode, 2);
    const auto entries = take_over().raft.entries;
    REQUIRE(entries.size() == 5);
    REQUIRE(roll_back().has_value());
    CHECK(opened(place, loop).raft.entries == entries);
  }
  SUBCASE("3.7") {
    be_version("3.7.0");
    add_v2_put(6, "/0/version", "3.7.0");
    CHECK(refusal_of_rollback() == doctest::Contains{"etcd 3.7 cannot apply Raft log entry 6"});
  }
}

TEST_CASE_FIXTURE(CraftedMember, "a rollback sets aside what a failed start of etcd has left") {
  (void)take_over();
  fs::remove(place.etcd_backend);
  auto unused = database;
  unused.rows.clear();
  unused.buckets = {{"key", {}}, {"meta", {}}};
  write_file(place.etcd_backend, unused.image());
  REQUIRE(roll_back().has_value());
  CHECK(fs::exists(place.member / "kept-etcd-2/snap/db"));
  check_starts_with_all_data();
}

// These two end at the switch. switch_over_test.cc has the faults after it.
TEST_CASE_FIXTURE(CraftedMember, "if a call fails, a takeover says why and loses nothing") {
  purge_log();
  write();
  const RealMember before{{}, {}, files_in(snap), files_in(place.wal)};
  for (quorate::testing::FaultSweep sweep; sweep.next();) {
    const Status done = sweep.run([&] { return etcd::take_over(place, SystemClock{}, Log{}); });
    if (sweep.call() == "fsync") CHECK_FALSE(done.has_value());
    if (!done && !is_switching(place) && has_etcd_data(place)) {
      REQUIRE(files_in(snap) == before.snap);
      REQUIRE(files_in(place.wal) == before.log);
      continue;
    }
    check_starts_with_all_data();
    if (!done) {
      CHECK(done.error().message.ends_with("run the same command again"));
      break;
    }
    fs::remove_all(place.root);
    before.copy_to(place);
  }
}

TEST_CASE_FIXTURE(CraftedMember, "if a call fails, a rollback says why and loses nothing") {
  (void)take_over();
  for (quorate::testing::FaultSweep sweep; sweep.next();) {
    const Status done = sweep.run([&] { return roll_back(); });
    if (sweep.call() == "fsync") CHECK_FALSE(done.has_value());
    if (!done && !is_switching(place) && !has_etcd_data(place)) continue;
    check_starts_with_all_data();
    if (!done) {
      CHECK(done.error().message.ends_with("run the same command again"));
      break;
    }
  }
}
