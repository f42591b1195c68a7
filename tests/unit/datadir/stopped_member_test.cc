// What a start, an export, a rollback and a copy make of a stopped member's files.
#include "tests/unit/datadir/stopped_member.h"

#include <linux/capability.h>
#include <sys/syscall.h>
#include <thread>
#include <unistd.h>

#include "common/wire.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/datadir/backend_facts.h"
#include "server/datadir/directory_lock.h"
#include "server/datadir/etcd/to_etcd.h"
#include "server/datadir/running_copy.h"
#include "server/datadir/snapshot/check_copy.h"
#include "server/datadir/stopped_copy.h"
#include "tests/unit/datadir/etcd/crafted_log.h"

using namespace quorate;
using namespace quorate::datadir;
using namespace quorate::datadir::testing;
using doctest::Contains;
namespace fs = std::filesystem;

namespace {

doctest::String why(const Status& done) {
  return done.error().message.c_str();
}

doctest::String why_no_rollback(const Layout& place) {
  return why(etcd::give_back(place, [](auto...) { return Status{}; }).error());
}

void run_sql(const Layout& place, const char* sql) {
  backend::Database{place.backend.string(), backend::Database::Access::write}.execute(sql);
}

raft::Entry change_at(std::uint64_t index, raftpb::ConfChangeType type, std::uint64_t id) {
  return {Term{2}, Index{index}, raft::EntryType::conf_change,
          SharedBytes{etcd::testing::change_data(type, id)}};
}

// An InternalRaftRequest whose request has these texts in the fields 1, 2 and so on.
raft::Entry request_at(std::uint64_t index, std::uint32_t kind,
                       std::initializer_list<const char*> texts) {
  std::string request;
  std::uint32_t field = 0;
  for (const char* text : texts) wire::append_bytes(++field, text, request);
  std::string data;
  wire::append_bytes(kind, request, data);
  return {Term{2}, Index{index}, raft::EntryType::normal, SharedBytes{data}};
}

// Permissions bind root too, on a thread without capabilities (capabilities(7)).
Status lock_unprivileged(const Layout& place) {
  Status done = Error{Code::internal, "capset failed"};
  std::thread{[&] {
    __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
    __user_cap_data_struct none[2]{};
    if (::syscall(SYS_capset, &header, none) != 0) return;
    const auto lock = ExclusiveLock::take(place);
    done = lock ? Status{} : lock.error();
  }}.join();
  return done;
}

}  // namespace

TEST_CASE_FIXTURE(StoppedMember, "no command uses a WAL that contradicts itself or the backend") {
  const char* words = "";
  SUBCASE("terms") {
    add_to_wal({{Term{2}, Index{2}}, {Term{1}, Index{3}}});
    words = "the terms of its entries decrease";
  }
  SUBCASE("the current term") {
    add_to_wal({{Term{3}, Index{2}}});
    words = "it has entries of a future term";
  }
  SUBCASE("the commit index") {
    add_to_wal({}, {Term{2}, {}, Index{2}});
    words = "it ends before its commit index";
  }
  SUBCASE("the cluster") {
    note_cluster(place.backend, ClusterId{0xbad});
    words = "to cluster bad";
  }
  SUBCASE("a snapshot that the backend lacks") {
    add_to_wal({}, {kPlace.term, {}, kPlace.index}, kPlace);
    words = "begins after entry 50";
    CHECK(why(copy_running(place, {scratch.path(), {}})) == Contains{"is installing a snapshot"});
  }
  CHECK(why(export_all()) == Contains{words});
  CHECK(why_no_rollback(place) == Contains{words});
  CHECK(why(start_in(place)) == Contains{words});
}

TEST_CASE_FIXTURE(StoppedMember, "no command uses a backend with a corrupt member list") {
  run_sql(place, "UPDATE members SET value = '{'");
  CHECK(why(export_all()) == Contains{"contradicts its manifest"});
  accept_mixed_moments(place.backend);  // as if an earlier release had written it
  CHECK(why(export_all()) == Contains{"member"});
  CHECK(why(export_lone_backend()) == Contains{"table.db is corrupt"});
  CHECK(why_no_rollback(place) == Contains{"The data is unchanged"});
  CHECK(start_in(place).error().code == Code::data_loss);
}

TEST_CASE_FIXTURE(StoppedMember, "no command takes a wrong path for an empty or corrupt member") {
  const Layout apart{place.root, dir.path() / "log"};
  fs::create_directory(apart.wal);
  CHECK(why_no_rollback({scratch.path(), {}}) == Contains{"Name the server's --data-dir"});
  CHECK(why_no_rollback(apart) == Contains{"contains no WAL"});
  CHECK(why(copy_running(apart, {scratch.path(), {}})) == Contains{"contains no WAL"});
  fs::rename(place.wal, apart.wal);
  fs::remove(place.etcd_backend);
  fs::remove(place.backend);  // as if its disk were not mounted
  CHECK(why(export_lone_backend()) == Contains{"no such file or directory"});
  const Status started = start_in(apart);
  CHECK(why(started) == Contains{"with the earlier data is missing"});
  CHECK(started.error().code != Code::data_loss);
}

TEST_CASE("an export refuses a history with a gap") {
  SampleSnapshot sample;
  sample.rows.push_back(put({Revision{8}}, 8, 1, "c", ""));
  StoppedMember member{sample.with_hash()};
  CHECK(why(member.export_all()) == Contains{"it lacks revision 7"});
  CHECK(why(member.export_lone_backend()) == Contains{"it lacks revision 7"});
}

TEST_CASE_FIXTURE(StoppedMember, "an export refuses unknown entries and an unfinished migration") {
  add_to_wal({request_at(2, 7777, {})});
  CHECK(why(export_all()) == Contains{"entry 2 cannot be applied"});
  add_to_wal({{Term{2}, Index{2}, raft::EntryType::conf_change, SharedBytes{"\xff"}}});
  CHECK(why(export_all()) == Contains{"entry 2 cannot be applied: it is a conf change"});
  write_file(place.root / "proxy", "kept-etcd-1\n");
  CHECK(why(export_all()) == Contains{"to finish the migration"});
}

TEST_CASE_FIXTURE(StoppedMember, "an export applies changes of members and users from the WAL") {
  constexpr std::uint32_t kUserAdd = 1100;
  constexpr std::uint32_t kUserDelete = 1101;
  // etcd 3.4 logs a password as plain text.
  add_to_wal(
      {change_at(2, raftpb::ConfChangeAddNode, 2), request_at(3, kUserAdd, {"alice", "secret"}),
       request_at(4, kUserAdd, {"robert", "secret"}), request_at(5, kUserDelete, {"robert"})});
  REQUIRE(why(export_all()) == "");
  for (const char* text : {"http://m2:2380", "alice", "$10$"})
    CHECK(exported.find(text) != std::string::npos);
  for (const char* text : {"robert", "secret"}) CHECK(exported.find(text) == std::string::npos);
}

TEST_CASE_FIXTURE(StoppedMember, "an export that is stopped leaves nothing behind") {
  add_to_wal({{Term{2}, Index{2}}});
  for (const auto run : {&StoppedMember::export_all, &StoppedMember::export_lone_backend}) {
    for (const int steps : {0, 1}) {
      steps_until_stop = steps;
      CHECK(why((this->*run)()) == "stopped");
      CHECK(fs::is_empty(scratch.path()));
    }
  }
}

TEST_CASE_FIXTURE(StoppedMember, "a copy has the other directories and links, but never itself") {
  fs::create_directory(place.root / "fixtures");
  write_file(place.root / "fixtures/cert.pem", "pem");
  fs::create_symlink("nowhere", place.root / "link");
  CHECK(why(copy_stopped(place, {place.root / "copy", {}})) == Contains{"is inside"});
  REQUIRE(why(copy_stopped(place, {scratch.path(), {}})) == "");
  CHECK(fs::file_size(scratch.path() / "fixtures/cert.pem") == 3);
  CHECK(fs::read_symlink(scratch.path() / "link") == "nowhere");
}

TEST_CASE_FIXTURE(StoppedMember,
                  "a lock file of another user is replaced only if the WAL is free") {
  write_file(place.lock, "");
  fs::permissions(place.lock, fs::perms::none);
  CHECK(why(lock_unprivileged(place)) == Contains{"chown -R"});  // the WAL has no lock file yet
  {
    const auto of_server = disk.lock(place.wal / "LOCK");
    CHECK(why(lock_unprivileged(place)) == Contains{"another process uses this WAL"});
  }
  CHECK(why(lock_unprivileged(place)) == "");
}

TEST_CASE_FIXTURE(StoppedMember, "a start is refused if the files are moved while it waits") {
  Settings settings{.layout = place, .wal_segment_bytes = 1 << 20};
  settings.admit = [&](const Stored&) {
    fs::rename(place.member, place.root / "old");
    return Admission::start;
  };
  CHECK_THROWS_WITH((void)open_data_dir(settings, loop, system_clock, Log{}),
                    Contains{"were moved while the server was starting"});
}

TEST_CASE_FIXTURE(StoppedMember,
                  "forcing a removed member deletes no foreign file beside its WAL") {
  const MemberId removed = open().identity.member;
  add_to_wal({change_at(2, raftpb::ConfChangeAddNode, 2),
              change_at(3, raftpb::ConfChangeRemoveNode, removed.value())});
  const Settings settings{.layout = place,
                          .wal_segment_bytes = 1 << 20,
                          .is_left_alone = true,
                          .peer_urls = {Url::parse("http://own:2380").value()}};
  const auto force = [&] { return open_data_dir(settings, loop, system_clock, Log{}).identity; };
  write_file(place.wal / "notes", "");
  CHECK_THROWS_WITH(force(), Contains{"it holds other files"});
  REQUIRE(fs::remove(place.wal / "notes"));
  CHECK(force().member != removed);
  CHECK(why(start_in(place)) == "");
}

TEST_CASE_FIXTURE(Directory, "forcing an empty directory is remembered at the next start") {
  const SystemClock clock;
  Settings settings{.layout = place,
                    .wal_segment_bytes = 1 << 20,
                    .is_left_alone = true,
                    .first_cluster = first_cluster};
  bool was_forced = false;
  settings.admit = [&](const Stored& stored) {
    was_forced = stored.was_forced;
    return Admission::start;
  };
  for (int start = 0; start < 2; ++start) {
    DataDir data = open_data_dir(settings, loop, clock, Log{});
    append(data, *data.bootstrap);
  }
  CHECK(was_forced);

  INFO("an unreadable mark refuses only a forced start");
  std::filesystem::remove(place.member / "forced");
  std::filesystem::create_symlink("forced", place.member / "forced");
  CHECK_THROWS_WITH(std::ignore = open_data_dir(settings, loop, clock, Log{}),
                    doctest::Contains{"remove the flag"});
  settings.is_left_alone = false;
  CHECK_NOTHROW(std::ignore = open_data_dir(settings, loop, clock, Log{}));
}
