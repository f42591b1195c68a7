#include "server/backend/backend_writer.h"

#include <limits>

#include <doctest/doctest.h>

#include "server/backend/read/row_reader.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;
using replica::Bucket;

namespace {

using namespace std::string_literals;
using namespace std::string_view_literals;

void write(BackendWriter& writer, replica::BackendBatch batch) {
  std::vector<replica::BackendBatch> batches;
  batches.push_back(std::move(batch));
  (void)writer.write(batches);
}

void change(BackendWriter& writer, std::vector<replica::BucketChange> changes) {
  replica::BackendBatch batch;
  batch.changes = std::move(changes);
  write(writer, std::move(batch));
}

// "bucket/key=value" for each entry, in the order of the buckets.
std::vector<std::string> buckets_of(const Loaded& loaded) {
  std::vector<std::string> out;
  for (const auto& each : loaded.buckets) {
    out.push_back(std::string{bucket_name(each.bucket)} + "/" + each.key + "=" + *each.value);
  }
  return out;
}

mvcc::RowPtr extreme_row(std::int64_t number) {
  constexpr auto kMost = std::numeric_limits<std::int64_t>::max();
  mvcc::Row::Fields fields;
  fields.number = RowNumber{number};
  fields.revision = {Revision{kMost}, kMost};
  fields.create_revision = Revision{kMost};
  fields.version = kMost;
  fields.lease = LeaseId{std::numeric_limits<std::int64_t>::min()};
  return mvcc::RowPtr::make(fields, "\xff\x00k"sv, std::string(100'000, '\0'));
}

}  // namespace

TEST_CASE("every field of a row comes back: tombstones, zero bytes, empty and long values") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  const std::vector<mvcc::RowPtr> rows{
      put_row(1, "a", "1"),  put_row(2, "\x00"sv, "\x00\x01"sv),
      tombstone_row(3, "a"), put_row(4, "empty", ""),
      extreme_row(5),        put_row(6, "caf\xe9 \xff\xfe", "'\"\n")};
  write(writer, batch_of(rows, 1));

  RowReader reader{dir.file("table.db")};
  const auto read = reader.read(
      {RowNumber{1}, RowNumber{2}, RowNumber{3}, RowNumber{4}, RowNumber{5}, RowNumber{6}});
  REQUIRE(read.size() == rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) CHECK(text_of(*read[i]) == text_of(*rows[i]));
}

TEST_CASE("in a long batch, no row takes a column from an earlier one") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  constexpr std::int64_t kRows = 300;
  std::vector<mvcc::RowPtr> rows;
  for (std::int64_t number = 1; number <= kRows; ++number) {
    mvcc::Row::Fields fields = put_row(number, "k", "")->fields();
    if (number % 5 == 0) fields.revision.sub = number;
    if (number % 7 == 0) fields.lease = LeaseId{number};
    if (number % 11 == 0) fields.kind = mvcc::RowKind::tombstone;
    rows.push_back(mvcc::RowPtr::make(fields, "k", ""));
  }
  write(writer, batch_of(rows, 1));

  const auto read = RowReader{dir.file("table.db")}.read(numbers_of(1, kRows));
  REQUIRE(read.size() == rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) CHECK(text_of(*read[i]) == text_of(*rows[i]));
}

TEST_CASE("a start sees every row in order, without its value") {
  const TempDir dir;
  const std::vector<mvcc::RowPtr> rows{put_row(1, "a", "1"), tombstone_row(2, "a"),
                                       put_row(3, "b\x00"sv, "2")};
  {
    BackendWriter writer{options_for(dir.file("table.db"))};
    write(writer, batch_of(rows, 1));
  }
  BackendWriter writer{options_for(dir.file("table.db"))};
  CHECK(all_rows(writer) == std::vector<std::string>{text_of(*put_row(1, "a", "")),
                                                     text_of(*tombstone_row(2, "a")),
                                                     text_of(*put_row(3, "b\x00"sv, ""))});
}

TEST_CASE("batches written together are one transaction: a row that cannot be written undoes all") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_rows(writer, 1, 3, 10);
  const std::vector<mvcc::RowPtr> good{put_row(4, "d", "4")};
  const std::vector<mvcc::RowPtr> bad{put_row(5, "e", "5"), put_row(2, "there already", "")};
  std::vector<replica::BackendBatch> batches;
  batches.push_back(batch_of(good, 11));
  batches.back().changes.push_back({Bucket::cluster, "clusterVersion", "3.5.0"});
  batches.push_back(batch_of(bad, 12));
  CHECK_THROWS_AS((void)writer.write(batches), SqliteError);

  CHECK(all_rows(writer).size() == 3);
  const Loaded loaded = writer.load();
  CHECK(loaded.applied == Index{10});
  CHECK(loaded.buckets.empty());
}

TEST_CASE("the applied index and its term are those of the last batch") {
  const TempDir dir;
  {
    BackendWriter writer{options_for(dir.file("table.db"))};
    CHECK(writer.load().applied == Index{});
    std::vector<replica::BackendBatch> batches(2);
    batches[0].applied = Index{7};
    batches[0].term = Term{2};
    batches[1].applied = Index{std::uint64_t{1} << 40};
    batches[1].term = Term{3};
    (void)writer.write(batches);
  }
  BackendWriter writer{options_for(dir.file("table.db"))};
  const Loaded loaded = writer.load();
  CHECK(loaded.applied == Index{std::uint64_t{1} << 40});
  CHECK(loaded.term == Term{3});
  CHECK(loaded.buckets.empty());  // index and term are not listed as entries of meta
}

TEST_CASE("a bucket's value can be put, replaced and deleted, and buckets do not mix") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  change(writer, {{Bucket::meta, "k", "meta"},
                  {Bucket::members, "k", "member"},
                  {Bucket::members_removed, "k", ""},
                  {Bucket::cluster, "k", "cluster"}});
  CHECK(buckets_of(writer.load()) ==
        std::vector<std::string>{"meta/k=meta", "members/k=member",
                                 "members_removed/k=", "cluster/k=cluster"});
  change(writer, {{Bucket::meta, "k", std::nullopt},
                  {Bucket::members, "k", "\x00\xff"s},
                  {Bucket::cluster, "not there", std::nullopt},
                  {Bucket::cluster, "k", std::nullopt},
                  {Bucket::cluster, "k", "again"}});
  CHECK(buckets_of(writer.load()) ==
        std::vector<std::string>{"members/k=\x00\xff"s, "members_removed/k=", "cluster/k=again"});
}

TEST_CASE("dropped rows are gone, dropping one that is gone is not an error") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_rows(writer, 1, 4, 1);
  for (int times = 0; times < 2; ++times) {
    (void)writer.drop(std::vector{RowNumber{1}, RowNumber{3}});
    CHECK(all_rows(writer).size() == 2);
  }
  (void)writer.drop(numbers_of(2, 5));
  CHECK(all_rows(writer).empty());
}

TEST_CASE("a write reports its last row, and is durable only after a checkpoint") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  const auto rows = std::vector{put_row(1, "a", "1")};
  std::vector<replica::BackendBatch> batches;
  batches.push_back(batch_of(rows, 5));
  const auto written = writer.write(batches);
  CHECK(written.last_row == RowNumber{1});
  CHECK(written.durable == Index{});
  CHECK(written.size.allocated_bytes >= written.size.used_bytes);
  CHECK(written.size.used_bytes > 0);
  CHECK_FALSE(writer.is_synced());
  CHECK(writer.checkpoint().durable == Index{5});
  CHECK(writer.is_synced());
}

TEST_CASE("a reader that holds up the checkpoint keeps nothing from becoming durable") {
  const TempDir dir;
  const TempDir copy;
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_rows(writer, 1, 1, 1);
  Database reader{dir.file("table.db"), Database::Access::read};
  reader.execute("BEGIN");
  CHECK(reader.number("SELECT count(*) FROM revisions") == 1);
  write_rows(writer, 2, 1, 2);
  CHECK(writer.checkpoint().durable == Index{2});
  writer.truncate_write_ahead();
  CHECK(writer.write_ahead_bytes() > 0);
  // Copy the files as a power cut would leave them.
  for (const char* name : {"table.db", "table.db-wal"}) {
    std::filesystem::copy_file(dir.file(name), copy.file(name));
  }
  BackendWriter again{options_for(copy.file("table.db"))};
  CHECK(again.load().applied == Index{2});
  CHECK(all_rows(again).size() == 2);

  reader.execute("COMMIT");
  (void)writer.checkpoint();
  writer.truncate_write_ahead();
  CHECK(std::filesystem::file_size(dir.file("table.db-wal")) == 0);
}

TEST_CASE("a checkpoint is due after enough writes") {
  const TempDir dir;
  auto options = options_for(dir.file("table.db"));
  options.checkpoint_bytes = 1'000'000;
  BackendWriter writer{options};
  (void)writer.load();
  write_rows(writer, 1, 1, 1, std::string(500'000, 'v'));
  CHECK_FALSE(writer.wants_checkpoint());
  write_rows(writer, 2, 1, 2, std::string(500'000, 'v'));
  CHECK(writer.wants_checkpoint());
  (void)writer.checkpoint();
  CHECK_FALSE(writer.wants_checkpoint());
  write_rows(writer, 3, 1, 3, std::string(500'000, 'v'));
  CHECK_FALSE(writer.wants_checkpoint());
}

TEST_CASE("a checkpoint is due after a long log, whatever its entries have changed") {
  const TempDir dir;
  auto options = options_for(dir.file("table.db"));
  options.checkpoint_bytes = 1'000'000;
  BackendWriter writer{options};
  replica::BackendBatch batch;
  batch.log_bytes = 1'000'000;
  write(writer, std::move(batch));
  CHECK(writer.wants_checkpoint());
  (void)writer.checkpoint();
  CHECK_FALSE(writer.wants_checkpoint());
}

TEST_CASE("loading makes an earlier process's write-ahead file durable") {
  const TempDir dir;
  const TempDir copy;
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_rows(writer, 1, 3, 9);
  for (const char* name : {"table.db", "table.db-wal"}) {
    std::filesystem::copy_file(dir.file(name), copy.file(name));
  }
  BackendWriter again{options_for(copy.file("table.db"))};
  CHECK(again.load().applied == Index{9});
  CHECK(again.is_synced());
  CHECK(all_rows(again).size() == 3);
}

TEST_CASE("a vacuum returns free pages in slices") {
  const TempDir dir;
  const auto options = options_for(dir.file("table.db"));
  BackendWriter writer{options};
  write_rows(writer, 1, 10'000, 1, std::string(1'000, 'v'));
  (void)writer.drop(numbers_of(1, 10'000));
  const auto full = writer.size();
  CHECK(full.used_bytes < full.allocated_bytes / 10);
  int slices = 0;
  for (; writer.empty_pages() > 0; ++slices) REQUIRE(writer.try_vacuum_slice());
  CHECK(slices > 1);
  const auto rest = writer.size();
  CHECK(rest.allocated_bytes < full.allocated_bytes / 10);
  (void)writer.checkpoint();
  CHECK(static_cast<std::int64_t>(std::filesystem::file_size(options.path)) ==
        rest.allocated_bytes);
  CHECK(all_rows(writer).empty());
}
