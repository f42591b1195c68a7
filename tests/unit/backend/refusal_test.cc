// Foreign and corrupt files: the backend either refuses them with a message that names the file, or
// reads them correctly.
#include <algorithm>
#include <fstream>
#include <sstream>

#include <doctest/doctest.h>
#include <sqlite3.h>

#include "common/rng.h"
#include "common/sys/event_loop.h"
#include "server/backend/backend_copy.h"
#include "server/backend/read/row_reader.h"
#include "server/backend/verification.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/common/test_seed.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;

namespace {

std::string content_of(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream{path, std::ios::binary}.rdbuf();
  return text.str();
}

void put_content(const std::string& path, const std::string& bytes) {
  std::ofstream{path, std::ios::binary} << bytes;
}

// The error with which a start refuses the file; empty if the start accepts it.
std::string refusal_of(const std::string& path) {
  try {
    BackendWriter writer{options_for(path)};
    (void)writer.load();
    Revision newest;
    RowNumber last;
    writer.load_rows([&](const mvcc::RowPtr& row) {
      CHECK(row->number() > last);
      CHECK(row->mod_revision() >= newest);
      last = row->number();
      newest = row->mod_revision();
    });
    return {};
  } catch (const std::runtime_error& error) {
    return error.what();
  }
}

void run(const std::string& path, const char* sql) {
  Database{path, Database::Access::write}.execute(sql);
}

// A file of some hundred rows, checkpointed.
std::string sound_file(const TempDir& dir) {
  const std::string path = dir.file("sound.db");
  {
    BackendWriter writer{options_for(path)};
    for (int batch = 0; batch < 10; ++batch) {
      write_rows(writer, batch * 50 + 1, 50, static_cast<std::uint64_t>(batch + 1));
    }
    (void)writer.checkpoint();
  }
  return content_of(path);
}

}  // namespace

TEST_CASE("a database of another program is refused and stays as it was") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  run(path, "CREATE TABLE songs (title TEXT)");
  const std::string before = content_of(path);
  CHECK(refusal_of(path) == path + " is an SQLite file of another program");
  CHECK(content_of(path) == before);
  CHECK_FALSE(std::filesystem::exists(path + "-wal"));
}

TEST_CASE("a newer format is refused with both numbers and stays as it was") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  CHECK(refusal_of(path).empty());
  run(path, "PRAGMA user_version = 4");
  const std::string before = content_of(path);
  CHECK(refusal_of(path) == path + " has format 4; this version reads format 3");
  CHECK(content_of(path) == before);
}

TEST_CASE("a file of format 1 gets the tables it lacks and keeps what it has") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  CHECK(refusal_of(path).empty());
  run(path, "DROP TABLE alarm; PRAGMA user_version = 1");
  run(path, "INSERT INTO cluster VALUES ('clusterVersion', '3.5.0')");
  {
    BackendWriter writer{options_for(path)};
    CHECK(writer.load().buckets.size() == 1);
  }
  run(path, "INSERT INTO alarm VALUES (x'0805', '')");
  CHECK(refusal_of(path).empty());
}

TEST_CASE("a file that cannot be opened or read is named with the reason") {
  const TempDir dir;
  SUBCASE("a directory") {
    std::filesystem::create_directory(dir.file("table.db"));
    CHECK(refusal_of(dir.file("table.db")) ==
          dir.file("table.db") + ": unable to open database file");
  }
  SUBCASE("in no directory") {
    CHECK(refusal_of(dir.file("none/table.db")) ==
          dir.file("none/table.db") + ": unable to open database file");
  }
  SUBCASE("no database") {
    put_content(dir.file("table.db"), std::string(5000, 'x'));
    CHECK(refusal_of(dir.file("table.db")) == dir.file("table.db") + ": file is not a database");
  }
}

TEST_CASE("a file that lost its end is refused") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  const std::string sound = sound_file(dir);
  for (const std::size_t left : {std::size_t{100}, std::size_t{4096}, std::size_t{5000},
                                 sound.size() / 2, sound.size() - 4096}) {
    CAPTURE(left);
    put_content(path, sound.substr(0, left));
    CHECK(refusal_of(path).starts_with(path + ": "));
    std::filesystem::remove(path);
  }
}

TEST_CASE("rows out of order are refused") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  put_content(path, sound_file(dir));
  run(path, "UPDATE revisions SET main = 1 WHERE row = 400");
  CHECK(refusal_of(path) == path + " is corrupt: row 400 is older than the one before it");
}

TEST_CASE("a flipped byte is refused with the file's name, or moves no row") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  const std::string sound = sound_file(dir);
  for (const auto seed : test_seeds(300)) {
    CAPTURE(seed);
    Rng rng{seed};
    // Most flips hit the sensitive places: the file's header and the headers of pages.
    const std::size_t at = rng.chance(1, 2) ? rng.below(100)
                           : rng.chance(1, 2)
                               ? rng.below(sound.size() / 4096) * 4096 + rng.below(12)
                               : rng.below(sound.size());
    std::string corrupted = sound;
    corrupted[at] = static_cast<char>(corrupted[at] ^ (1 << rng.below(8)));
    put_content(path, corrupted);
    const std::string refusal = refusal_of(path);
    CAPTURE(at);
    if (!refusal.empty()) CHECK(refusal.starts_with(path));
    for (const char* suffix : {"", "-wal", "-shm"}) std::filesystem::remove(path + suffix);
  }
}

TEST_CASE("reading a corrupt page gives an error that names the file") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  std::string bytes = sound_file(dir);
  for (std::size_t page = 4096 * 2; page < bytes.size(); page += 4096) bytes[page] = '\x7f';
  put_content(path, bytes);
  RowReader reader{path};
  CHECK_THROWS_WITH_AS((void)reader.read({RowNumber{1}}), doctest::Contains(path.c_str()),
                       SqliteError);
}

TEST_CASE("a file that lost its checksum column or a part of its manifest is refused") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  put_content(path, sound_file(dir));
  run(path, "UPDATE meta SET value = '10 500 0 1' WHERE key = 'quorate_moment'");
  CHECK(refusal_of(path).starts_with(path + " is corrupt: its manifest"));
  run(path, "ALTER TABLE revisions DROP COLUMN checksum");
  CHECK(refusal_of(path) == path + " is corrupt: its schema has changed");
}

TEST_CASE("a foreign row does not shift the numbers of new rows") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_rows(writer, 1, 1, 1);
  writer.database().execute("INSERT INTO revisions VALUES (999, 9, 0, 'k', 'v', 9, 1, 0, 0, 0)");
  CHECK_THROWS_WITH(write_rows(writer, 2, 100, 2), doctest::Contains("this server did not write"));
  CHECK(writer.database().number("SELECT count(*) FROM revisions") == 2);
}

TEST_CASE("a scan and a copy refuse a page whose cells are out of order") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  std::string bytes = sound_file(dir);
  // A leaf has a header of 8 bytes, and then 2 for each cell (https://sqlite.org/fileformat2.html).
  char* const cells = &bytes.at(bytes.rfind("key/250value") / 4096 * 4096 + 8);
  std::swap_ranges(cells, cells + 2, cells + 2);
  put_content(path, bytes);
  const KeptFile file{path};
  RowReader reader{path};
  CHECK_THROWS_AS((void)reader.scan({RowNumber{}, RowNumber{500}, 500, 1 << 20}), SqliteError);
  Database source{path, Database::Access::read};
  BackendCopy copy{path, file};
  CHECK_THROWS_WITH((void)copy.copy_slice(source), doctest::Contains("out of order"));
}

TEST_CASE("a verification that cannot open the file does not call it corrupt") {
  const TempDir dir;
  CHECK(verify_file(dir.file("none.db"), std::atomic{false}).outcome ==
        Verification::Outcome::unknown);
}

TEST_CASE("an exception on either thread of a load reaches the caller") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  put_content(path, sound_file(dir));
  EventLoop loop;
  Backend file{options_for(path), loop, Log{}};
  CHECK_THROWS_AS(file.load_rows([](const mvcc::Row&) { throw std::bad_alloc{}; }), std::bad_alloc);
  run(path, "INSERT INTO lease VALUES (x'01', x'01')");
  CHECK_THROWS_WITH((void)file.load(), doctest::Contains("does not match the manifest"));
}
