// The fake disk crashes the writing of the server's small files at every step.
#include <optional>
#include <stdexcept>
#include <string>

#include <doctest/doctest.h>

#include "common/fs/durable.h"
#include "common/fs/posix_disk.h"
#include "server/backup/lineage.h"
#include "server/bootstrap/discovery/ticket.h"
#include "server/bootstrap/founding/promise_file.h"
#include "server/datadir/open/forced_files.h"
#include "server/datadir/open/saved_index.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/fs/crash_at_every_step.h"

namespace quorate {
namespace {

using sim::FakeDisk;
using Stage = bootstrap::Promise::Stage;

// Twenty initial members make the file longer than a sector.
bootstrap::Waiting promised(Stage stage) {
  bootstrap::InitialMembers initial_members;
  for (std::uint64_t n = 10; n < 30; ++n) {
    const std::string name = "m" + std::to_string(n);
    initial_members.push_back(
        {bootstrap::Incarnation{n}, name, parse_urls("http://" + name + ":2380").value()});
  }
  return {.machine = initial_members[0],
          .expected = initial_members.size(),
          .promise = bootstrap::Promise{initial_members, stage}};
}

bool saves(Disk& disk, const bootstrap::Waiting& self) try {
  bootstrap::save_promise(disk, "/member", self);
  return true;
} catch (const std::runtime_error&) {
  return false;
}

TEST_CASE("a crash leaves the old promise or the new one, and a saved promise stays") {
  using Saved = std::optional<bootstrap::Waiting>;
  const Saved given = promised(Stage::given);
  const Saved kept = promised(Stage::kept);
  for (const auto& change : {std::pair{Saved{}, given}, {given, kept}, {kept, Saved{}}}) {
    crash_at_every_step(
        [&](FakeDisk& disk) { REQUIRE(saves(disk, change.first.value_or(bootstrap::Waiting{}))); },
        [&](FakeDisk& disk) { return saves(disk, change.second.value_or(bootstrap::Waiting{})); },
        [&](FakeDisk& disk, bool is_done) {
          const Saved loaded = bootstrap::load_promise(disk, "/member");
          CHECK((loaded == change.second || (!is_done && loaded == change.first)));
        });
  }
}

TEST_CASE("a promise that a restarted process has read survives a power cut") {
  Rng seeds{1};
  for (std::uint64_t run = 0; run < 256; ++run) {
    FakeDisk disk{Rng{run}};
    REQUIRE(make_dir_durably(disk, "/member").has_value());
    disk.fail_at(1 + seeds.below(6), FakeDisk::Failing::from_then_on);
    saves(disk, promised(Stage::given));
    disk.stop_failing();
    disk.end_process();
    if (!bootstrap::load_promise(disk, "/member")) continue;
    disk.cut_power();
    CHECK(bootstrap::load_promise(disk, "/member").has_value());
  }
}

TEST_CASE("a data directory that is a file holds no promise, and cannot take one") {
  const TempDir dir;
  PosixDisk disk;
  REQUIRE(write_synced(disk, dir.file("data"), "").has_value());
  const std::string member = dir.file("data/member");
  CHECK(!bootstrap::load_promise(disk, member));
  const std::string refusal = "cannot write " + member + "/founding: not a directory";
  CHECK_THROWS_WITH(bootstrap::save_promise(disk, member, promised(Stage::given)), refusal.c_str());
}

TEST_CASE("a written ticket survives a crash, and is for no other member") {
  crash_at_every_step([](FakeDisk&) {},
                      [](FakeDisk& disk) {
                        return discovery::Ticket{disk, "/member"}.write("abcd").has_value();
                      },
                      [](FakeDisk& disk, bool is_done) {
                        const discovery::Ticket ticket{disk, "/member"};
                        if (is_done) CHECK(ticket.is_for("abcd"));
                        CHECK(!ticket.is_for("abc"));
                      });
}

TEST_CASE("a removed ticket does not come back after a crash") {
  crash_at_every_step([](FakeDisk& disk) { disk.put("/member/discovery-ticket", "abcd\n"); },
                      [](FakeDisk& disk) {
                        return discovery::Ticket{disk, "/member"}.remove().has_value();
                      },
                      [](FakeDisk& disk, bool is_done) {
                        if (is_done) CHECK(!discovery::Ticket{disk, "/member"}.is_for("abcd"));
                      });
}

TEST_CASE("a crash leaves no part of a number in the mark of a forced start") {
  const datadir::Layout place{"/", ""};
  crash_at_every_step([](FakeDisk&) {},
                      [&](FakeDisk& disk) {
                        return datadir::write_forced_mark(disk, place, Index{12}).has_value();
                      },
                      [&](FakeDisk& disk, bool is_done) {
                        const std::optional<Index> mark = datadir::read_forced_mark(disk, place);
                        CHECK((mark == Index{12} || (!is_done && !mark)));
                      });
}

TEST_CASE("a crash while the index is saved leaves the old file or the whole new one") {
  const datadir::Layout place{"/", ""};
  const std::string slice(700, 'x');
  crash_at_every_step(
      [&](FakeDisk& disk) { disk.put(place.index, "old"); },
      [&](FakeDisk& disk) {
        datadir::IndexWriter writer{disk, place, 0};
        return writer.append(slice) && writer.append(slice) && writer.finish();
      },
      [&](FakeDisk& disk, bool /*is_done*/) {
        const std::string saved = disk.bytes(place.index);
        CHECK((saved == "old" || (saved.size() == 1404 && saved.starts_with(slice + slice))));
      });
}

TEST_CASE("a crash while a start is noted keeps the history and the earlier starts") {
  const std::string path = "/member/backup-history";
  const auto start = [](std::uint64_t n) { return backup::Start{backup::StartId{n}, Index{n}}; };
  std::string history;
  crash_at_every_step(
      [&](FakeDisk& disk) {
        history = backup::begin_history(disk, path, start(1)).value().history;
      },
      [&](FakeDisk& disk) { return backup::note_start(disk, path, start(2)).has_value(); },
      [&](FakeDisk& disk, bool is_done) {
        const backup::Lineage lineage = backup::note_start(disk, path, start(3)).value();
        CHECK(lineage.history == history);
        CHECK(lineage.starts.front().id == start(1).id);
        if (is_done) CHECK(lineage.starts.size() == 3);
      });
}

}  // namespace
}  // namespace quorate
