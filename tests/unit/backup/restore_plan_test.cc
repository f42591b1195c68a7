#include "server/backup/restore/restore_plan.h"

#include <fstream>
#include <sstream>

#include <doctest/doctest.h>

#include "server/backup/restore/archived_changes.h"
#include "tests/unit/backup/sample_backups.h"

namespace quorate::backup::testing {
namespace {

// A snapshot of revision 2, and an archive that leads to revision 4.
struct ArchivedBackups : SampleBackups {
  ArchivedBackups() {
    std::filesystem::create_directory(folder.archive());
    archive({3, 4});
  }
  void archive(const std::vector<std::int64_t>& revisions) const {
    std::vector<mvcc::RowPtr> puts;
    puts.reserve(revisions.size());
    for (const auto each : revisions) puts.push_back(backend::testing::put_row(each - 1, "k", "v"));
    replica::BackendBatch batch = backend::testing::batch_of(puts, 12);
    batch.after = Index{10};
    batch.revision = Revision{4};
    std::ofstream{segment} << encode_segment_header({}) << encode_block(batch, day(2), {}).bytes;
  }
  void change_snapshot(const std::string& from, const std::string& to) const {
    std::fstream file{snapshot};
    std::ostringstream bytes;
    bytes << file.rdbuf();
    REQUIRE(bytes.str().find(from) != std::string::npos);
    file.seekp(static_cast<std::streamoff>(bytes.str().find(from))) << to;
  }
  [[nodiscard]] Result<RestorePlan> plan(const Wanted& wanted = {}) const {
    return plan_restore(read_catalog(path).value(), wanted);
  }
  [[nodiscard]] doctest::String refusal(const Wanted& wanted = {}) const {
    return plan(wanted).error().message.c_str();
  }
  static Status replay(const RestorePlan& planned) { return ArchivedChanges{planned}.check(); }

  std::filesystem::path snapshot = add(10, day(1)).value().path;
  std::filesystem::path segment = segment_path(folder.archive(), 1);
};

TEST_CASE_FIXTURE(ArchivedBackups, "a restore refuses a missing or repeated revision") {
  CHECK(replay(plan().value()).has_value());
  for (const auto& revisions : std::vector<std::vector<std::int64_t>>{{3}, {4}, {3, 3, 4}}) {
    archive(revisions);
    CHECK(replay(plan().value()).error().message.starts_with("the archive does not continue"));
  }
}

TEST_CASE_FIXTURE(ArchivedBackups, "a restore fails if its archive is cut or deleted meanwhile") {
  const Catalog catalog = read_catalog(path).value();
  const RestorePlan planned = plan().value();
  std::filesystem::resize_file(segment, kSegmentHeaderBytes + 1);
  CHECK(replay(planned).error().code == Code::aborted);
  std::filesystem::remove(segment);
  CHECK(replay(planned).error().code == Code::not_found);
  CHECK(plan_restore(catalog, {}).error().code == Code::not_found);
  CHECK(spans_of(catalog.histories.at(0)).error().code == Code::not_found);
  std::filesystem::create_symlink("nowhere", segment);
  CHECK(read_catalog(path).error().message.starts_with(segment.string()));
  std::filesystem::remove_all(path);
  CHECK(read_catalog(path).error().code == Code::not_found);
}

TEST_CASE_FIXTURE(ArchivedBackups, "a restore without a usable snapshot says why") {
  CHECK(refusal({.history = "b"}) == doctest::Contains("has no history b"));
  change_snapshot("value", "VALUE");
  CHECK(refusal() == doctest::Contains("does not match its sha256 hash"));
  change_snapshot(kHistory, "../");
  CHECK(snapshot_info(snapshot).fault == "its label is corrupt");
  CHECK(refusal() == doctest::Contains("holds no labelled snapshot"));
}

TEST_CASE_FIXTURE(ArchivedBackups, "a snapshot with a corrupt page never shows a wrong state") {
  std::fstream file{snapshot};
  const auto bytes = static_cast<std::streamoff>(std::filesystem::file_size(snapshot));
  int faults = 0;
  for (std::streamoff page = 0; page < bytes; page += 4096) {
    const auto intact = static_cast<char>(file.seekg(page).get());
    file.seekp(page).put('\x7f').flush();
    const SnapshotInfo info = snapshot_info(snapshot);
    file.seekp(page).put(intact).flush();
    faults += info.fault.empty() ? 0 : 1;
    CHECK(info.origin.history == (info.fault.empty() ? kHistory : ""));
    CHECK(info.point.revision == Revision{info.fault.empty() ? 2 : 0});
  }
  CHECK(faults > 0);
}

TEST_CASE_FIXTURE(ArchivedBackups, "a restore does not pass over a renamed segment or archive") {
  std::filesystem::rename(segment, folder.archive() / "00000001 (copy).changes");
  CHECK(refusal() == doctest::Contains("a segment must keep its name"));
  std::filesystem::rename(folder.archive(), path / "renamed");
  CHECK(refusal() == doctest::Contains("no snapshot belongs to this archive"));
  CHECK(plan({.history = kHistory}).value().end.index == Index{10});
}

// The history leads from entry 10 on day 1 to entry 12 on day 2. Another archive has no snapshot.
struct WithOrphan : ArchivedBackups {
  WithOrphan() { std::filesystem::create_directory(orphan); }
  static std::string change(std::uint64_t index, Clock::Wall time) {
    const std::vector rows{backend::testing::put_row(2, "k", "orphaned")};
    replica::BackendBatch batch = backend::testing::batch_of(rows, index);
    batch.after = Index{index - 1};
    return encode_block(batch, time, {}).bytes;
  }
  static std::string idle(std::uint64_t after, std::uint64_t index, Clock::Wall time) {
    return encode_empty_block(Index{after}, {Index{index}, Revision{3}, time}, Timing::prompt);
  }
  void write(std::uint64_t number, const std::string& blocks) const {
    std::ofstream{segment_path(orphan, number)} << encode_segment_header({}) << blocks;
  }
  // Either way, the operator hears of the archive, and can restore the history by its name.
  [[nodiscard]] bool blocks_restore() const {
    const auto planned = plan();
    const std::string said = planned ? planned->warnings.at(0) : planned.error().message;
    CHECK(said.starts_with(orphan.string()));
    CHECK(plan({.history = kHistory}).value().end.index == Index{12});
    return !planned;
  }

  std::filesystem::path orphan = archive_path(path, kOtherHistory);
};

TEST_CASE_FIXTURE(WithOrphan, "an archive without a snapshot blocks only if it may be newer") {
  const struct {
    const char* name;
    std::string blocks;
    bool may_be_newer;
  } cases[] = {{"a member that was lost earlier", change(11, day(1)), false},
               {"a member with the same last change", change(12, day(2)), false},
               {"a member that went on idle", change(12, day(2)) + idle(12, 13, day(3)), false},
               {"a member that was lost before any change", idle(11, 11, day(1)), false},
               {"a member that was lost before any block", "", false},
               {"a longer life of the cluster before this one", change(99, day(0)), false},
               {"a member that went on", change(13, day(3)), true},
               {"a member that was ahead", change(13, day(1)), true},
               {"an idle member that was ahead", idle(13, 13, day(1)), true},
               {"a shorter life of the cluster after this one", change(2, day(3)), true},
               {"an idle life of the cluster after this one", idle(2, 2, day(3)), true}};
  for (const auto& each : cases) {
    INFO(std::string{each.name});
    write(1, each.blocks);
    CHECK(blocks_restore() == each.may_be_newer);
  }
}

TEST_CASE_FIXTURE(WithOrphan, "the last change of an archive may precede its last segment") {
  write(1, idle(1, 1, day(1)) + change(2, day(3)));
  write(2, "");
  CHECK(blocks_restore());
  write(1, change(12, day(2)));
  write(2, idle(12, 12, day(3)));
  CHECK_FALSE(blocks_restore());
}

TEST_CASE_FIXTURE(WithOrphan, "an archive without a snapshot blocks if its end is unknown") {
  std::string last = change(12, day(1));
  write(1, change(11, day(1)) + last.substr(0, last.size() - 1));
  CHECK_FALSE(blocks_restore());  // a crash cuts the last block
  write(1, change(11, day(1)) + last.replace(last.find("orphaned"), 1, "O"));
  CHECK(blocks_restore());
  write(1, change(11, day(1)));
  std::ofstream{orphan / "00000002.changes.gz"} << "packed";
  CHECK(blocks_restore());
}

TEST_CASE_FIXTURE(ArchivedBackups, "the operator chooses if a member has gone on alone") {
  const Origin peer{kOtherHistory, "b", ClusterId{1}, MemberId{3}};
  REQUIRE(add(11, day(2), Trigger::schedule, peer).has_value());
  CHECK(plan().value().end.index == Index{12});
  REQUIRE(add(11, day(3), Trigger::schedule, peer).has_value());
  CHECK(refusal() == doctest::Contains("Choose one with --history"));
  CHECK(plan({.history = kOtherHistory}).value().end.index == Index{11});
}

TEST_CASE_FIXTURE(ArchivedBackups, "a restore names ten newer files and counts the others") {
  Catalog catalog = read_catalog(path).value();
  catalog.foreign.assign(13, {path / "newer", 1, day(3)});
  catalog.other.push_back({.path = path / "same.db", .point = plan().value().end});
  const auto warnings = plan_restore(catalog, {}).value().warnings;
  REQUIRE(warnings.size() == 11);
  CHECK(warnings.back().starts_with("3 more files are left out"));
}

}  // namespace
}  // namespace quorate::backup::testing
