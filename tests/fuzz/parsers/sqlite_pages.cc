// Our reader of SQLite's pages, compared with SQLite. The first byte says what the rest is:
//
//   even  writes, which SQLite carries out. Our reader must find every row.
//   odd   the pages after the first. Our reader may leave rows out. If SQLite finds the file
//   intact,
//         both must agree on the others.
#include <memory>

#include <sqlite3.h>

#include "common/ensure.h"
#include "common/rng.h"
#include "server/backend/mapped/row_finder.h"
#include "tests/fuzz/targets.h"

namespace quorate::fuzz {
namespace {

constexpr std::size_t kSmallestPageBytes = 512;
constexpr std::int64_t kLastRow = 160;  // the row numbers have varints of one and two bytes

using Sqlite = std::unique_ptr<sqlite3, decltype(&sqlite3_close)>;
using Query = std::unique_ptr<sqlite3_stmt, decltype(&sqlite3_finalize)>;

Sqlite open_in_memory() {
  sqlite3* database = nullptr;
  ENSURE(sqlite3_open(":memory:", &database) == SQLITE_OK);
  return {database, sqlite3_close};
}

// Null if the file is corrupt.
Query query_of(const Sqlite& database, const char* sql) {
  sqlite3_stmt* query = nullptr;
  sqlite3_prepare_v2(database.get(), sql, -1, &query, nullptr);
  return {query, sqlite3_finalize};
}

std::string_view blob_in(const Query& query, int column) {
  return {static_cast<const char*>(sqlite3_column_blob(query.get(), column)),
          static_cast<std::size_t>(sqlite3_column_bytes(query.get(), column))};
}

// The rows have no checksum, which would hide a misread row.
std::string file_after(std::string_view writes) {
  const Sqlite database = open_in_memory();
  ENSURE(sqlite3_exec(database.get(),
                      "PRAGMA page_size = 512; CREATE TABLE revisions (row INTEGER PRIMARY KEY, "
                      "main, sub, key, value, create_revision, version, lease, deleted, checksum)",
                      nullptr, nullptr, nullptr) == SQLITE_OK);
  const Query write = query_of(
      database,
      "REPLACE INTO revisions VALUES (?1, ?2 << ?2 % 64, ?2, 'key' || ?1, CAST(?3 AS BLOB), "
      "?1 << ?2 % 57, ?1, -?1 << ?2 % 59, ?2 % 2, NULL)");
  static const std::string text = [] {
    std::string digits;
    while (digits.size() < 2048) digits += std::to_string(digits.size());
    return digits;
  }();
  for (writes = writes.substr(0, 4 * kLastRow); !writes.empty(); sqlite3_reset(write.get())) {
    sqlite3_bind_int64(write.get(), 1, 1 + take_byte(writes) % kLastRow);
    sqlite3_bind_int64(write.get(), 2, take_byte(writes));
    const unsigned high = take_byte(writes) % 8;
    sqlite3_bind_blob64(write.get(), 3, text.data(), high << 8 | take_byte(writes), nullptr);
    ENSURE(sqlite3_step(write.get()) == SQLITE_DONE);
  }
  sqlite3_int64 size = 0;
  const std::unique_ptr<void, decltype(&sqlite3_free)> bytes{
      sqlite3_serialize(database.get(), "main", &size, 0), sqlite3_free};
  return {static_cast<const char*>(bytes.get()), static_cast<std::size_t>(size)};
}

std::string file_with(std::string_view pages) {
  // Without a page count in its header, SQLite goes by the size of the file.
  static const std::string first =
      file_after("").substr(0, kSmallestPageBytes).replace(28, 4, 4, '\0');
  return std::string{first}.append(pages);
}

void compare_row(const mvcc::Row& row, const Query& query) {
  const auto number = [&](int column) { return sqlite3_column_int64(query.get(), column); };
  ENSURE(row.number().value() == number(0));
  ENSURE(row.mod_revision().value() == number(1));
  ENSURE(row.revision().sub == number(2));
  ENSURE(row.key() == blob_in(query, 3));
  ENSURE(row.value() == blob_in(query, 4));
  ENSURE(row.create_revision().value() == number(5));
  ENSURE(row.version() == number(6));
  ENSURE(row.lease().value() == number(7));
  ENSURE(row.is_tombstone() == (number(8) != 0));
}

void check_sqlite_pages(std::string_view input) {
  const bool is_from_sqlite = take_byte(input) % 2 == 0;
  std::string file = is_from_sqlite ? file_after(input) : file_with(input);
  file.shrink_to_fit();  // so that ASan sees a read beyond the end
  std::vector<RowNumber> numbers(kLastRow);
  for (std::int64_t i = 0; RowNumber & number : numbers) number = RowNumber{++i};
  std::vector<mvcc::RowPtr> rows(numbers.size());
  backend::find_rows(
      {file, kSmallestPageBytes, 2, numbers.front(), numbers.back()},
      [](std::size_t, std::size_t) { return true; }, numbers, rows, 1 << 20);

  const Sqlite database = open_in_memory();
  ENSURE(sqlite3_deserialize(database.get(), "main", reinterpret_cast<unsigned char*>(file.data()),
                             std::ssize(file), std::ssize(file),
                             SQLITE_DESERIALIZE_READONLY) == SQLITE_OK);
  if (!is_from_sqlite) {
    const Query check = query_of(database, "PRAGMA integrity_check(revisions)");
    if (!check || sqlite3_step(check.get()) != SQLITE_ROW || blob_in(check, 0) != "ok") return;
  }
  const Query read = query_of(database, "SELECT * FROM revisions WHERE row = ?1");
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!rows[i] && !is_from_sqlite) continue;
    sqlite3_bind_int64(read.get(), 1, numbers[i].value());
    ENSURE(sqlite3_step(read.get()) == (rows[i] ? SQLITE_ROW : SQLITE_DONE));
    if (rows[i]) compare_row(*rows[i], read);
    sqlite3_reset(read.get());
  }
}

}  // namespace

Target sqlite_pages_target() {
  std::vector<std::string> writes;
  std::vector<std::string> pages;
  Rng rng{1};
  for (const std::size_t count : {1U, 2U, 3U, 6U, 160U}) {
    for (char& byte : writes.emplace_back(4 * count, '\0')) byte = static_cast<char>(rng.next());
    if (count < 10) pages.push_back(file_after(writes.back()).substr(kSmallestPageBytes));
  }
  return {check_sqlite_pages, with_selectors({writes, pages})};
}

}  // namespace quorate::fuzz
