// The mapped file must give the rows that were written, or none.
#include "server/backend/mapped/mapped_rows.h"

#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <limits>
#include <map>
#include <thread>
#include <unistd.h>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/common/test_seed.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;

namespace {

constexpr std::size_t kAnyBytes = std::size_t{1} << 30;

std::size_t count_found(const std::vector<mvcc::RowPtr>& rows) {
  return static_cast<std::size_t>(
      std::ranges::count_if(rows, [](const mvcc::RowPtr& row) { return static_cast<bool>(row); }));
}

struct MappedFixture {
  explicit MappedFixture(int page_bytes = 4096) {
    Database database{path, Database::Access::write};
    database.execute(("PRAGMA page_size = " + std::to_string(page_bytes)).c_str());
    prepare_schema(database, path);
  }
  BackendWriter& open() { return writer.emplace(Options{.path = path, .syncs = false}, &mapped); }

  std::vector<mvcc::RowPtr> read(const std::vector<RowNumber>& numbers,
                                 std::size_t bytes_max = kAnyBytes) {
    std::vector<mvcc::RowPtr> rows(numbers.size());
    mapped.read(residency, numbers, rows, bytes_max);
    return rows;
  }
  std::size_t found(std::int64_t first, std::int64_t last) {
    return count_found(read(numbers_of(first, last)));
  }

  TempDir dir;
  std::string path = dir.file("table.db");
  MappedRows mapped;
  Residency residency;
  std::optional<BackendWriter> writer;
};

// Numbers of every width, and values that end near the borders of pages.
mvcc::RowPtr random_row(Rng& rng, std::int64_t number, std::size_t page_bytes) {
  const auto any_number = [&] { return static_cast<std::int64_t>(rng.next()) >> rng.below(64); };
  mvcc::Row::Fields fields;
  fields.number = RowNumber{number};
  fields.revision = {Revision{any_number()}, any_number()};
  fields.create_revision = Revision{any_number()};
  fields.version = any_number();
  fields.lease = LeaseId{any_number()};
  fields.kind = rng.chance(1, 5) ? mvcc::RowKind::tombstone : mvcc::RowKind::put;
  const std::size_t size = rng.chance(1, 20)   ? (1 + rng.below(3)) * page_bytes - rng.below(120)
                           : rng.chance(1, 20) ? rng.below(3 * page_bytes)
                                               : rng.below(100);
  std::string value(size, '\0');
  for (std::size_t at = 0; at < size; at += 7) value[at] = static_cast<char>(rng.next());
  return mvcc::RowPtr::make(fields, std::string(rng.below(40), 'k'), value);
}

// A file with 300 rows, as bytes.
struct TreeFixture {
  TreeFixture() {
    MappedFixture f{512};
    write_rows(f.open(), 1, 290, 1, std::string(90, 'v'));
    write_rows(*f.writer, 291, 10, 2, std::string(1500, 'v'));
    f.writer.reset();
    tree.root = static_cast<std::uint32_t>(Database{f.path, Database::Access::read}.number(
        "SELECT rootpage FROM sqlite_schema WHERE name = 'revisions'"));
    std::ifstream file{f.path, std::ios::binary};
    bytes.assign(std::istreambuf_iterator<char>{file}, {});
  }
  std::vector<mvcc::RowPtr> find(IsResident is_resident) {
    tree.file = {bytes.data(), bytes.size()};
    std::vector<mvcc::RowPtr> rows(300);
    find_rows(tree, is_resident, numbers_of(1, 300), rows, kAnyBytes);
    return rows;
  }

  std::vector<char> bytes;
  RowTree tree{.file = {}, .page_bytes = 512, .first = RowNumber{1}, .last = RowNumber{300}};
};

}  // namespace

TEST_CASE("the mapped file has each row as it was written, through deletions and vacuuming") {
  for (const std::uint64_t seed : test_seeds(6)) {
    INFO("again: QUORATE_SEED=", seed, " backend_test -tc='the mapped file has each row*'");
    Rng rng{seed};
    const std::size_t page_bytes = std::array{512U, 4096U, 65536U}[seed % 3];
    MappedFixture f{static_cast<int>(page_bytes)};
    BackendWriter& writer = f.open();
    std::map<RowNumber, std::string> written;
    std::int64_t last = seed % 2 == 0 ? 0 : std::int64_t{1} << 40;
    for (std::uint64_t round = 1; round <= 4; ++round) {
      std::vector<mvcc::RowPtr> rows;
      for (int i = 0; i < 500; ++i) {
        last += rng.chance(1, 100) ? rng.between(1, 1'000'000) : 1;
        rows.push_back(random_row(rng, last, page_bytes));
        written[RowNumber{last}] = text_of(*rows.back());
      }
      std::vector<replica::BackendBatch> batches;
      batches.push_back(batch_of(rows, round));
      (void)writer.write(batches);
      std::vector<RowNumber> kept;
      std::vector<RowNumber> dropped;
      for (const auto& [number, text] : written) {
        (rng.chance(1, 3) ? dropped : kept).push_back(number);
      }
      for (const RowNumber number : dropped) written.erase(number);
      writer.drop(dropped);
      REQUIRE(writer.try_vacuum_slice());
      writer.checkpoint();
      for (RowNumber& number : kept) std::swap(number, kept[rng.below(kept.size())]);
      const auto found = f.read(kept);
      REQUIRE(count_found(found) == kept.size());
      CHECK(std::ranges::equal(kept, found, [&](RowNumber number, const mvcc::RowPtr& row) {
        return text_of(*row) == written.at(number);
      }));
      CHECK(count_found(f.read(dropped)) == 0);
    }
  }
}

TEST_CASE("a row reaches the mapped file with a checkpoint, and is there after a start") {
  MappedFixture f;
  write_rows(f.open(), 1, 10, 1);
  CHECK(f.found(1, 10) == 0);
  f.writer->checkpoint();
  write_rows(*f.writer, 11, 10, 2);
  CHECK(f.found(1, 20) == 10);
  f.writer.reset();
  CHECK(f.found(1, 20) == 0);
  (void)f.open().load();
  CHECK(f.found(1, 20) == 20);
}

TEST_CASE("reading the mapped file keeps to its byte limit, and skips rows already found") {
  MappedFixture f;
  write_rows(f.open(), 1, 100, 1, std::string(1000, 'v'));
  f.writer->checkpoint();
  CHECK(count_found(f.read(numbers_of(1, 100), 10'500)) == 10);
  std::vector<mvcc::RowPtr> rows{put_row(1, "other", ""), {}};
  f.mapped.read(f.residency, numbers_of(1, 2), rows, kAnyBytes);
  CHECK(rows[0]->key() == "other");
  CHECK(rows[1]->key() == "key/2");
}

TEST_CASE("the writer makes its checkpoints while several threads read without a break") {
  MappedFixture f;
  write_rows(f.open(), 1, 300, 1);
  f.writer->checkpoint();
  std::atomic<int> wrong = 0;
  const auto read = [&](const std::stop_token& stop) {
    Residency residency;
    while (!stop.stop_requested()) {
      std::vector<mvcc::RowPtr> rows(300);
      f.mapped.read(residency, numbers_of(1, 300), rows, kAnyBytes);
      for (std::size_t i = 0; i < rows.size(); ++i) {
        if (rows[i] && rows[i]->key() != "key/" + std::to_string(i + 1)) ++wrong;
      }
    }
  };
  {
    const std::array readers{std::jthread{read}, std::jthread{read}, std::jthread{read}};
    for (std::int64_t round = 1; round <= 30; ++round) {
      write_rows(*f.writer, round * 300 + 1, 300, 1);
      f.writer->drop(numbers_of(round * 10 - 9, round * 10));
      REQUIRE(f.writer->try_vacuum_slice());
      f.writer->checkpoint();
    }
  }
  CHECK(wrong == 0);
  CHECK(f.found(1, 9300) == 9000);
}

TEST_CASE("another connection's checkpoint cannot change the mapped file") {
  MappedFixture f;
  write_rows(f.open(), 1, 1000, 1);
  f.writer->checkpoint();
  f.writer->drop(numbers_of(1, 900));
  Database shell{f.path, Database::Access::write};
  CHECK(shell.number("SELECT count(*) FROM revisions") == 100);
  CHECK(!shell.checkpoint());
  CHECK(f.found(1, 1000) == 1000);
}

TEST_CASE("the write-ahead file begins anew while the file is mapped") {
  MappedFixture f;
  BackendWriter& writer = f.open();
  for (std::int64_t round = 0; round < 5; ++round) {
    write_rows(writer, round * 100 + 1, 100, 1, std::string(10'000, 'v'));
    CHECK(writer.write_ahead_bytes() < 1'500'000);
    writer.checkpoint();
  }
  writer.truncate_write_ahead();
  CHECK(std::filesystem::file_size(f.path + "-wal") == 0);
  CHECK(f.found(1, 500) == 500);
}

TEST_CASE("a reader of an old state holds up the checkpoint") {
  MappedFixture f;
  write_rows(f.open(), 1, 100, 1);
  f.writer->checkpoint();
  write_rows(*f.writer, 101, 100, 2);
  auto access = Database::Access::read;
  std::size_t meanwhile = 0;
  SUBCASE("an unknown reader leaves a mix of two states, and the mix is not read") {}
  SUBCASE("a snapshot leaves the mapped file as it is") {
    access = Database::Access::scan;
    meanwhile = 100;
  }
  {
    Database reader{f.path, access};
    const Transaction reading{reader};
    CHECK(reader.number("SELECT count(*) FROM revisions") == 200);
    write_rows(*f.writer, 201, 100, 3);
    CHECK(f.writer->checkpoint().durable == Index{3});
    CHECK(f.found(1, 300) == meanwhile);
  }
  CHECK(f.writer->has_unfinished_checkpoint());
  f.writer->checkpoint();
  CHECK(!f.writer->has_unfinished_checkpoint());
  CHECK(f.found(1, 300) == 300);
}

TEST_CASE("another thread copies a long backlog, and the writer commits meanwhile") {
  MappedFixture f;
  BackendWriter& writer =
      f.writer.emplace(Options{.path = f.path, .checkpoint_bytes = 100'000}, &f.mapped);
  write_rows(writer, 1, 100, 1);
  writer.checkpoint();
  for (const auto access : {Database::Access::read, Database::Access::scan}) {
    const std::int64_t first = writer.find_last_row().value() + 1;
    Database reader{f.path, access};
    const Transaction reading{reader};
    CHECK(reader.number("SELECT count(*) FROM revisions") == first - 1);
    write_rows(writer, first, 200, 2, std::string(15'000, 'v'));
    writer.checkpoint();
  }
  writer.checkpoint();
  std::int64_t rows = 500;
  // A checkpoint on this thread would have ended by now.
  REQUIRE(writer.has_unfinished_checkpoint());
  SUBCASE("until the main file has all rows") {
    while (writer.has_unfinished_checkpoint()) {
      write_rows(writer, ++rows, 1, 3);
      CHECK(writer.checkpoint().durable == Index{3});
    }
    CHECK(f.found(1, rows) == static_cast<std::size_t>(rows));
    CHECK(std::filesystem::file_size(f.path + "-wal") < 1'000'000);
  }
  SUBCASE("until the writer ends") {}
  f.writer.reset();
  Database after{f.path, Database::Access::read};
  CHECK(after.text("PRAGMA integrity_check") == "ok");
  CHECK(after.number("SELECT count(*) FROM revisions") == rows);
}

TEST_CASE("the rows of a replaced file are not read") {
  MappedFixture successor;
  write_rows(successor.open(), 1, 10, 1, "new");
  successor.writer.reset();
  MappedFixture f;
  write_rows(f.open(), 1, 10, 1, "old");
  f.writer->checkpoint();
  f.writer->copy_from(successor.path);
  CHECK(f.found(1, 10) == 0);
  (void)f.writer->load();
  CHECK(f.read({RowNumber{3}}).front()->value() == "new");
  f.writer.reset();
  CHECK(f.found(1, 10) == 0);
}

TEST_CASE("a map knows its pages in memory, and survives a file that is cut off") {
  const TempDir dir;
  const Descriptor file = Descriptor::open(dir.file("file"), O_RDWR | O_CREAT);
  constexpr std::size_t kFar = std::size_t{64} << 20;
  REQUIRE(write_all_at(file.get(), kFar, "x"));
  const MappedFile map{file.get(), 2 * kFar};
  map.expect_random_reads();
  Residency residency;
  const Residency::Second now{};
  CHECK(residency.has(map, kFar, 1, now));
  CHECK(!residency.has(map, 0, 1, now));  // nobody has read the hole
  REQUIRE(write_all_at(file.get(), 0, "y"));
  CHECK(residency.has(map, 0, 1, now));
  CHECK(map.bytes()[kFar] == 'x');
  REQUIRE(::ftruncate(file.get(), 0) == 0);
  CHECK(map.is_valid());
  CHECK(*static_cast<const volatile char*>(&map.bytes()[kFar]) == 0);
  CHECK(!map.is_valid());
  CHECK(!residency.has(map, 0, 1, now + std::chrono::seconds{1}));
}

TEST_CASE("the kernel is asked about each page, unless its region is read often") {
  for (const int reads : {1, 1000}) {
    CAPTURE(reads);
    const TempDir dir;
    const Descriptor file = Descriptor::open(dir.file("file"), O_RDWR | O_CREAT);
    REQUIRE(write_all_at(file.get(), 0, "x"));
    const MappedFile map{file.get(), std::size_t{64} << 20};
    Residency residency;
    const Residency::Second now{};
    for (int i = 0; i < reads; ++i) REQUIRE(residency.has(map, 0, 1, now));
    REQUIRE(::ftruncate(file.get(), 0) == 0);
    CHECK(residency.has(map, 0, 1, now) == (reads > 1));
    for (int i = 0; i < reads; ++i) {
      REQUIRE(!residency.has(map, 0, 1, now + std::chrono::seconds{1}));
    }
  }
}

TEST_CASE("a page that is not in memory is not touched, and costs only its own rows") {
  TreeFixture f;
  const auto all = f.find([](std::size_t, std::size_t) { return true; });
  REQUIRE(count_found(all) == 300);
  const std::vector<char> sound = f.bytes;
  std::size_t pages_missed = 0;
  for (std::size_t page = 0; page < sound.size(); page += 512) {
    f.bytes = sound;
    // A row that was read from this page would show the change.
    std::replace(&f.bytes[page], &f.bytes[page] + 512, 'v', 'w');
    const auto rows = f.find([page](std::size_t offset, std::size_t) { return offset != page; });
    CHECK(std::ranges::equal(rows, all, [](const mvcc::RowPtr& row, const mvcc::RowPtr& right) {
      return !row || row->value() == right->value();
    }));
    if (count_found(rows) >= 295 && count_found(rows) < 300) ++pages_missed;
  }
  CHECK(pages_missed > 290 / 5);
}

TEST_CASE("with corrupt pages, the finder leaves out rows and never reads out of bounds") {
  TreeFixture f;
  const std::vector<char> sound = f.bytes;
  for (const std::uint64_t seed : test_seeds(300)) {
    INFO("again: QUORATE_SEED=", seed, " backend_test -tc='with corrupt pages*'");
    Rng rng{seed};
    f.bytes = sound;
    for (std::uint64_t n = 1 + rng.below(200); n > 0; --n) {
      const std::size_t within = rng.chance(1, 2) ? rng.below(24) : rng.below(512);
      f.bytes[rng.below(sound.size() / 512) * 512 + within] = static_cast<char>(rng.next());
    }
    bool is_inside = true;
    const auto rows = f.find([&](std::size_t offset, std::size_t bytes) {
      return is_inside = is_inside && offset + bytes <= sound.size();
    });
    CHECK(is_inside);
    CHECK(std::ranges::equal(rows, numbers_of(1, 300), [](const mvcc::RowPtr& row, RowNumber n) {
      return !row || row->number() == n;
    }));
  }
}
