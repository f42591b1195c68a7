#include "server/backup/bucket/spool.h"

#include <fstream>

#include <doctest/doctest.h>

#include "server/backup/archive_reader.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/datadir/file_changes.h"

namespace quorate::backup {
namespace {

// Three segments, with the entries 1 to 10, 11 to 20 and 21 to 30. Each has one block of changes.
struct SampleSpool {
  SampleSpool() {
    const auto writer = std::move(open_spool_writer(path, 1 << 30).value());
    for (std::int64_t last = 10; last <= 30; last += 10) {
      const auto row = mvcc::RowPtr::make(
          {RowNumber{last}, {Revision{last}, 0}, Revision{last}, 1, {}}, "key", "value");
      auto batch = backend::testing::batch_of({row}, static_cast<std::uint64_t>(last));
      batch.after = Index{batch.applied.value() - 10};
      REQUIRE(writer->append(encode_block(batch, {}, StartId{7})).has_value());
      writer->end_segment();
    }
    REQUIRE(writer->sync().has_value());
  }

  void remove(std::uint64_t segment) const { std::filesystem::remove(segment_path(path, segment)); }
  [[nodiscard]] TrimmedSpool trim(std::uint64_t clean) const {
    return trim_spool(path, Index{clean}, Index{30}, 1 << 30).value();
  }

  TempDir dir;
  std::filesystem::path path = dir.path() / "spool";
};

TEST_CASE_FIXTURE(SampleSpool, "an intact spool continues the changes") {
  const TrimmedSpool spool = trim(10);
  CHECK(spool.state.since == Index{10});
  CHECK(spool.state.has_changes);
  CHECK(!spool.is_cut);
  CHECK(!trim(30).state.has_changes);
}

TEST_CASE_FIXTURE(SampleSpool, "a spool keeps the changes of a gap that it has yet to fill") {
  CHECK(trim_spool(path, Index{30}, Index{30}, 1 << 30, Index{5}).value().state.since == Index{});
  CHECK(trim(30).state.since == Index{10});
}

TEST_CASE_FIXTURE(SampleSpool, "a spool without a middle segment begins behind the hole") {
  remove(2);
  const TrimmedSpool spool = trim(10);
  CHECK(spool.state.since >= Index{20});
  CHECK(!spool.is_cut);
}

TEST_CASE_FIXTURE(SampleSpool, "a spool without its newest changes needs a new writer") {
  SUBCASE("deleted") {
    remove(3);
  }
  SUBCASE("truncated") {
    std::filesystem::resize_file(segment_path(path, 3), kSegmentHeaderBytes + 60);
  }
  SUBCASE("corrupt") {
    std::fstream file{segment_path(path, 3)};
    file.seekp(-3, std::ios::end) << "bad";
  }
  const TrimmedSpool spool = trim(20);
  CHECK(spool.is_cut);
  CHECK(spool.state.since == Index{30});
}

TEST_CASE_FIXTURE(SampleSpool, "bytes behind the last synced block are not a loss") {
  std::ofstream{segment_path(path, 3), std::ios::app} << std::string(100, 'x');
  const TrimmedSpool spool = trim(30);
  CHECK(!spool.is_cut);
  CHECK(!spool.state.has_changes);
}

TEST_CASE_FIXTURE(SampleSpool, "changes behind a hole in the spool are not packed") {
  remove(2);
  CHECK(pack_changes(path, {.end = Index{10}, .clean = Index{10}}, {}).error().message ==
        "the archive lacks Raft log entries 11 to 20");
}

TEST_CASE_FIXTURE(SampleSpool, "an unreadable spool does not pass for an empty one") {
  std::filesystem::create_directory(path / "note");
  CHECK_FALSE(open_spool(path, {}, "place").has_value());
  CHECK_FALSE(forget_history_of_copy(path, {}, Forced::yes).has_value());
  std::filesystem::create_symlink("nowhere", segment_path(path, 4));
  CHECK_FALSE(pack_changes(path, {}, {}).has_value());
  CHECK_FALSE(trim_spool(path, Index{30}, Index{30}, 1).has_value());
  CHECK(std::filesystem::exists(segment_path(path, 1)));
}

TEST_CASE_FIXTURE(SampleSpool, "a full spool reports a segment that it cannot delete") {
  quorate::testing::fail_change(1);
  CHECK(trim_spool(path, {}, Index{30}, 1).error().message.starts_with("removing "));
  CHECK(trim_spool(path, {}, Index{30}, 1).value().state.since == Index{10});
}

}  // namespace
}  // namespace quorate::backup
