#include "server/backend/vacuum.h"

#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>

#include <doctest/doctest.h>

#include "server/backend/verification.h"
#include "tests/backend/sample_rows.h"
#include "tests/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;

namespace {

// The rows 3001 to 4000 take 10 MB, and 30 MB are free. A copy needs three slices.
struct VacuumFixture {
  VacuumFixture() {
    write_rows(file.writer(), 1, 4000, 1, std::string(10'000, 'v'));
    drop(1, 3000);
    file.writer().checkpoint();
  }

  void drop(std::int64_t first, std::int64_t last) {
    file.writer().drop(backend::testing::numbers_of(first, last));
    vacuum.note_drop(backend::testing::numbers_of(first, last));
  }
  void begin_copy(Vacuum::Trigger trigger = Vacuum::Trigger::request) {
    vacuum.begin(trigger);
    REQUIRE(*vacuum.step() == Vacuum::Next::step);
    REQUIRE(has_copy());
  }
  Result<Vacuum::Next> run() {
    for (;;) {
      auto next = vacuum.step();
      if (!next || *next != Vacuum::Next::step) return next;
    }
  }
  void check_finishes() {
    REQUIRE(*run() == Vacuum::Next::done);
    file.writer().checkpoint();
    CHECK(std::filesystem::file_size(path) < 12'000'000);
    CHECK_FALSE(has_copy());
    CHECK(verify().outcome == Verification::Outcome::intact);
  }
  [[nodiscard]] Verification verify() const { return verify_file(path, std::atomic{false}); }
  [[nodiscard]] bool has_copy() const { return std::filesystem::exists(path + "-vacuum"); }
  [[nodiscard]] struct ::stat status() const {
    struct ::stat found {};
    REQUIRE(::stat(path.c_str(), &found) == 0);
    return found;
  }
  [[nodiscard]] bool is_replaced() const { return status().st_ino != first_inode; }
  Database& database() { return file.writer().database(); }

  TempDir dir;
  std::string path = dir.file("table.db");
  BackendFile file{options_for(path)};
  Vacuum vacuum{file, Log{}};
  ino_t first_inode = status().st_ino;
};

}  // namespace

TEST_CASE_FIXTURE(VacuumFixture, "a copy has the writes and compactions that came meanwhile") {
  begin_copy();
  drop(3001, 3010);  // copied already
  drop(3900, 3909);
  const std::vector rows{put_row(4001, "new", ""), tombstone_row(4002, "key/3011")};
  replica::BackendBatch batch = batch_of(rows, 2);
  batch.changes.push_back({replica::Bucket::lease, "\1\2", "lease"});
  batch.authors.push_back({Revision{512}, "author"});
  (void)file.writer().write({batch});
  drop(4002, 4002);
  database().execute(R"(CREATE TABLE "of 9.0" (a, b); INSERT INTO "of 9.0" VALUES (1.5, NULL))");
  const char* const schema =
      "SELECT group_concat(sql) FROM (SELECT * FROM sqlite_schema ORDER BY name)";
  const std::string schema_before = database().text(schema);
  check_finishes();
  CHECK(is_replaced());
  CHECK(file.writer().checkpoint().last_row == RowNumber{4002});
  CHECK(file.writer().checkpoint().durable == Index{2});
  CHECK(database().text("SELECT printf('%d %d %d', count(*), min(row), max(row)) FROM revisions") ==
        "981 3011 4001");
  CHECK(database().text(schema) == schema_before);
  CHECK(database().number(R"(SELECT a = 1.5 AND b IS NULL FROM "of 9.0")") == 1);
  const Loaded loaded = file.writer().load();
  CHECK(loaded.applied == Index{2});
  CHECK(loaded.buckets.at(0).value == "lease");
  CHECK(loaded.authors.size() == 1);
}

TEST_CASE_FIXTURE(VacuumFixture, "a copy keeps the file's permissions") {
  REQUIRE(::chmod(path.c_str(), 0640) == 0);
  begin_copy();
  check_finishes();
  CHECK(is_replaced());
  CHECK((status().st_mode & 0777) == 0640);
}

TEST_CASE_FIXTURE(VacuumFixture, "a copy does not hide corruption") {
  SUBCASE("a changed value") {
    database().execute("UPDATE revisions SET value = x'00' WHERE row = 3990");
  }
  SUBCASE("a changed value that has lost its checksum") {
    database().execute("UPDATE revisions SET value = x'00', checksum = NULL WHERE row = 3990");
  }
  SUBCASE("a missing row") {
    database().execute("DELETE FROM revisions WHERE row = 3990");
  }
  SUBCASE("an extra lease") {
    database().execute("INSERT INTO lease VALUES (x'01', x'01')");
  }
  begin_copy();
  CHECK(run().error().code == Code::data_loss);
  CHECK_FALSE(is_replaced());
  CHECK_FALSE(has_copy());
  CHECK(verify().outcome == Verification::Outcome::corrupt);
}

TEST_CASE_FIXTURE(VacuumFixture, "a file without a manifest shrinks in place") {
  void_manifest(database());
  vacuum.begin(Vacuum::Trigger::request);
  check_finishes();
  CHECK_FALSE(is_replaced());
}

TEST_CASE_FIXTURE(VacuumFixture, "a file that somebody has open shrinks in place") {
  std::optional<Database> other;
  begin_copy();
  SUBCASE("with a lock") {
    other.emplace(path, Database::Access::read);
  }
  SUBCASE("before its first statement") {
    other.emplace(path, Database::Access::write);
  }
  check_finishes();
  CHECK_FALSE(is_replaced());
  write_rows(file.writer(), 4001, 1, 2);
  CHECK(other->number("SELECT count(*) FROM revisions") == 1001);
}

TEST_CASE_FIXTURE(VacuumFixture, "an automatic vacuum waits for a snapshot, and keeps its copy") {
  begin_copy(Vacuum::Trigger::automatic);
  {
    const Database snapshot{path, Database::Access::scan};
    CHECK(*run() == Vacuum::Next::wait);
    CHECK(has_copy());
    write_rows(file.writer(), 4001, 1, 2);
  }
  check_finishes();
  CHECK(is_replaced());
  CHECK(all_rows(file.writer()).size() == 1001);
}

TEST_CASE_FIXTURE(VacuumFixture, "a failed copy is removed, and the vacuum goes on") {
  SUBCASE("the disk is full") {
    std::filesystem::create_symlink("/dev/full", path + "-vacuum");
    vacuum.begin(Vacuum::Trigger::request);
    CHECK(*vacuum.step() == Vacuum::Next::step);
    CHECK_FALSE(has_copy());
  }
  SUBCASE("somebody deletes it") {
    begin_copy();
    std::filesystem::remove(path + "-vacuum");
  }
  check_finishes();
  CHECK(all_rows(file.writer()).size() == 1000);
}

TEST_CASE("a start removes the copy that a crash has left") {
  const TempDir dir;
  REQUIRE(Descriptor::open(dir.file("table.db-vacuum"), O_WRONLY | O_CREAT).is_open());
  const BackendFile file{options_for(dir.file("table.db"))};
  CHECK_FALSE(std::filesystem::exists(dir.file("table.db-vacuum")));
}
