// Each system call that changes a backup directory or a spool fails in turn.
#include <doctest/doctest.h>

#include "server/backup/bucket/spool.h"
#include "server/backup/open_history.h"
#include "tests/unit/backup/sample_backups.h"
#include "tests/unit/datadir/file_changes.h"

namespace quorate::backup::testing {
namespace {

// Returns the result of `work`, or nothing if it makes fewer changes than `nth`.
template <class Work>
auto with_failed_change(std::uint64_t nth, Work work) {
  quorate::testing::fail_change(nth);
  std::optional result{work()};
  if (quorate::testing::is_fault_ahead()) {
    CHECK(nth > 1);
    CHECK(result->has_value());
    result.reset();
  }
  quorate::testing::fail_change(0);
  return result;
}

TEST_CASE("a disk error during a backup is reported and leaves only intact snapshots") {
  SampleBackups b;
  const SnapshotInfo first = b.add(1, day(0)).value();
  // As in a server, SQLite's side files exist already. So all changes are those of the backup.
  const backend::BackendWriter writer{backend::testing::options_for(b.backend)};
  int successes = 0;
  int days = 0;
  const auto add = [&] {
    return b.folder.add(b.backend, Trigger::schedule, FakeClock{day(++days)}, b.is_cancelled);
  };
  for (std::uint64_t nth = 1; const auto added = with_failed_change(nth, add); ++nth) {
    CAPTURE(nth);
    successes += *added ? 1 : 0;
    if (!*added) CHECK(added->error().message.ends_with("Input/output error"));
    CHECK(std::filesystem::exists(*added ? (*added)->path : first.path));
    for (const std::string& name : b.names()) {
      CHECK(name.ends_with(".db"));
      CHECK(check_snapshot({b.path / name}).has_value());
    }
  }
  CHECK(successes == 1);  // the rename has a fallback
  CHECK_FALSE(with_failed_change(1, [&] { return b.folder.keep_newest(1); }).value().has_value());
  CHECK(b.folder.keep_newest(1).has_value());
  CHECK(b.names().size() == 1);
}

// Directories stand in for the files of a file system without hard links.
TEST_CASE("a rename replaces nothing even without RENAME_NOREPLACE and hard links") {
  const SampleBackups b;
  for (const char* name : {"new", "taken"}) std::filesystem::create_directory(b.path / name);
  const auto rename_to = [&](const char* name) {
    return with_failed_change(1, [&] { return b.disk->rename(b.path / "new", b.path / name); })
        .value();
  };
  CHECK(rename_to("taken").error().code == Code::already_exists);
  CHECK(rename_to("free").has_value());
  CHECK(rename_to("again").error().code == Code::not_found);
  CHECK(b.names() == std::vector<std::string>{"free", "taken"});
}

TEST_CASE("a disk error while a history begins is reported and the next attempt works") {
  for (std::uint64_t nth = 1;; ++nth) {
    CAPTURE(nth);
    const TempDir dir;
    HistorySettings settings{dir.path() / "backups", dir.path() / "id", origin_of(""), Index{1}};
    settings.origin.has_archive = true;
    const auto opened = with_failed_change(nth, [&] { return open_history(settings); });
    if (!opened) break;
    CHECK(opened->error().message.ends_with("Input/output error"));
    CHECK(open_history(settings).has_value());
  }
}

TEST_CASE("a disk error in the spool is reported and a forced member still forgets its history") {
  for (std::uint64_t nth = 1;; ++nth) {
    CAPTURE(nth);
    const TempDir dir;
    const std::filesystem::path spool = dir.path() / "spool";
    const auto save_and_restart = [&]() -> Result<Note> {
      if (const auto writer = open_spool_writer(spool, 1 << 20); !writer) return writer.error();
      const Note note{.place = "place", .progress = {.epoch = 3, .history = kHistory}};
      if (const Status saved = save_note(spool, {StartId{1}, {}}, note); !saved)
        return saved.error();
      const auto forgotten = forget_history_of_copy(spool, {}, Forced::yes);
      if (!forgotten) return forgotten.error();
      return open_spool(spool, {StartId{2}, {}}, "place");
    };
    const auto failed = with_failed_change(nth, save_and_restart);
    if (!failed) break;
    CHECK(failed->error().message.ends_with("Input/output error"));
    const Progress progress = save_and_restart().value().progress;
    CHECK(progress.epoch == 3);
    CHECK(progress.history == "");
  }
}

}  // namespace
}  // namespace quorate::backup::testing
