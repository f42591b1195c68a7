// Fails each system call of each operation on a data directory.
#include <doctest/doctest.h>

#include "server/datadir/backend_facts.h"
#include "server/datadir/new_directory.h"
#include "server/datadir/open/defragment.h"
#include "server/datadir/open/forced_files.h"
#include "server/datadir/open/saved_index.h"
#include "server/datadir/running_copy.h"
#include "server/datadir/stopped_copy.h"
#include "server/wal/new_log.h"
#include "tests/unit/datadir/file_changes.h"
#include "tests/unit/datadir/stopped_member.h"

using namespace quorate;
using namespace quorate::datadir;
using namespace quorate::datadir::testing;
using quorate::testing::FaultSweep;
namespace fs = std::filesystem;

TEST_CASE_FIXTURE(StoppedMember, "if a call fails, a new directory is whole or missing") {
  std::function<Status(const Layout&)> make;
  bool retries = false;
  SUBCASE("a restore") {
    make = [&](const Layout& to) { return restore_to(to); };
  }
  SUBCASE("a copy of a stopped member") {
    make = [&](const Layout& to) { return copy_stopped(place, to); };
  }
  SUBCASE("a copy of a running member") {
    make = [&](const Layout& to) { return copy_running(place, to); };
    retries = true;
  }
  for (FaultSweep sweep; sweep.next();) {
    const TempDir data_volume;
    const TempDir wal_volume;
    const Layout to{data_volume.path() / "deep/data", wal_volume.path()};
    const Status done = sweep.run([&] { return make(to); });
    INFO(std::string{sweep.call()}, ": ", done.error().message);
    if (sweep.call() == "fsync" && !retries) CHECK_FALSE(done.has_value());
    if (done || fs::exists(to.root)) {
      CHECK(move_late_log(to).has_value());  // as the next start does
      CHECK(wal::read_closed_log(to.wal)->start_index == Index{1});
      CHECK(verify_copy(to.backend, to.backend).has_value());
      if (sweep.call().empty()) CHECK(start_in(to).has_value());
    } else {
      CHECK(fs::is_empty(to.wal));
    }
  }
}

TEST_CASE_FIXTURE(StoppedMember, "if a call fails, an export fails or is complete") {
  for (const auto run : {&StoppedMember::export_all, &StoppedMember::export_lone_backend}) {
    REQUIRE((this->*run)().has_value());
    const std::string whole = exported;
    for (FaultSweep sweep; sweep.next();) {
      if (sweep.run([&] { return (this->*run)(); })) CHECK((exported == whole));
    }
  }
}

TEST_CASE_FIXTURE(StoppedMember, "if a call fails, a start does not take the files for corrupt") {
  bool names_io_error = false;
  for (FaultSweep sweep{FaultSweep::Reads::keep_failing}; sweep.next();) {
    const Error error = sweep.run([&] { return start_in(place); }).error();
    CHECK_MESSAGE(error.code != Code::data_loss, error.message);
    CHECK_MESSAGE(error.code != Code::aborted, error.message);  // asks for a verification
    names_io_error |= error.message.find("disk I/O error") != std::string::npos;
  }
  CHECK(names_io_error);
}

TEST_CASE_FIXTURE(StoppedMember, "if a call fails, a defragmentation loses nothing") {
  for (FaultSweep sweep; sweep.next();) (void)sweep.run([&] { return defragment(place); });
  CHECK(start_in(place).has_value());
}

TEST_CASE_FIXTURE(StoppedMember, "if a call fails, a WAL that changes its member stays whole") {
  add_to_wal({{Term{2}, Index{2}}});
  const raft::Restored before = open().raft;
  std::uint64_t id = 0;
  for (FaultSweep sweep; sweep.next();) {
    const wal::Identity next{ClusterId{1}, MemberId{++id}};
    const Status done = sweep.run(
        [&] { return change_identity(disk, system_clock, {.dir = place.wal}, next, before); });
    if (sweep.call() == "fsync") CHECK_FALSE(done.has_value());
    const auto after = wal::read_closed_log(place.wal);
    REQUIRE(after.has_value());
    if (done) CHECK(after->identity == next);
    CHECK(after->start_index == Index{1});
    CHECK(after->entries == before.entries);
    CHECK(after->hard_state == before.hard_state);
  }
}

TEST_CASE_FIXTURE(StoppedMember, "if a call fails, the former saved index stays") {
  for (FaultSweep sweep; sweep.next();) {
    write_file(place.index, "old");
    const Status done = sweep.run([&] {
      IndexWriter writer{disk, place, 100};
      (void)writer.append("newer");
      return writer.finish();
    });
    if (sweep.call() == "fstatvfs64") CHECK_FALSE(done.has_value());
    CHECK((fs::file_size(place.index) > 3) == done.has_value());
  }
}

TEST_CASE("if a call fails, a snapshot does not count as received") {
  const std::string image = sqlite_snapshot();
  bool has_refused_full_disk = false;
  for (FaultSweep sweep; sweep.next();) {
    Directory member;
    const Status done =
        sweep.run([&] { return member.receive(image, replica::SnapshotFormat::sqlite); });
    has_refused_full_disk |= done.error().code == Code::resource_exhausted;
    if (sweep.call() == "fsync") CHECK_FALSE(done.has_value());
    const fs::path file = received_backend(member.place, kPlace.index, kPlace.term);
    if (done || fs::exists(file)) CHECK((fs::exists(file) && verify_copy(file, file)));
  }
  CHECK(has_refused_full_disk);
}
