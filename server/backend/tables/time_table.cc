#include "server/backend/tables/time_table.h"

#include "server/backend/sqlite/sqlite.h"

namespace quorate::backend {
namespace {

constexpr const char* kSelectTimes =
    "SELECT first, last, time FROM revision_times WHERE first BETWEEN ?1 AND ?2";

bool has_times(Database& database) {
  return database.number("SELECT count(*) FROM sqlite_schema WHERE name = 'revision_times'") > 0;
}

}  // namespace

std::vector<mvcc::TimeSpan> load_times(Database& database) {
  std::vector<mvcc::TimeSpan> spans;
  if (!has_times(database)) return spans;
  Statement all{database, "SELECT first, last, time FROM revision_times ORDER BY first"};
  while (all.step()) {
    spans.push_back({Revision{all.column(0)}, Revision{all.column(1)},
                     mvcc::Second{std::chrono::seconds{all.column(2)}}});
  }
  return spans;
}

std::uint32_t checksum_of_times(Database& database) {
  if (!has_times(database)) return 0;
  return Statement{database, "SELECT first, last, time FROM revision_times"}.sum_rows();
}

void write_times(Database& database, std::span<const mvcc::TimeChange> changes,
                 std::uint32_t& checksum) {
  if (changes.empty()) return;
  database.execute(
      "CREATE TABLE IF NOT EXISTS revision_times "
      "(first INTEGER PRIMARY KEY, last INTEGER NOT NULL, time INTEGER NOT NULL)");
  Statement store{database, "INSERT OR REPLACE INTO revision_times VALUES (?1, ?2, ?3)"};
  Statement remove{database, "DELETE FROM revision_times WHERE first BETWEEN ?1 AND ?2"};
  Statement affected{database, kSelectTimes};
  for (const mvcc::TimeChange& change : changes) {
    affected.bind(1, change.first.value())
        .bind(2, (change.second ? change.first : change.last).value());
    checksum -= affected.sum_rows();
    Statement& statement =
        change.second ? store.bind(3, change.second->time_since_epoch().count()) : remove;
    statement.bind(1, change.first.value()).bind(2, change.last.value()).run();
    checksum += affected.sum_rows();
  }
}

std::vector<mvcc::AuthorRow> load_authors(Database& database) {
  std::vector<mvcc::AuthorRow> rows;
  if (database.number("SELECT count(*) FROM sqlite_schema WHERE name = 'revision_authors'") == 0) {
    return rows;
  }
  Statement all{database, "SELECT first, authors FROM revision_authors ORDER BY first"};
  while (all.step()) rows.push_back({Revision{all.column(0)}, std::string{all.bytes(1)}});
  return rows;
}

void write_authors(Database& database, std::span<const mvcc::AuthorRow> changes) {
  if (changes.empty()) return;
  database.execute(
      "CREATE TABLE IF NOT EXISTS revision_authors "
      "(first INTEGER PRIMARY KEY, authors BLOB NOT NULL)");
  Statement store{database, "INSERT OR REPLACE INTO revision_authors VALUES (?1, ?2)"};
  for (const auto& [first, bytes] : changes) {
    if (bytes.empty()) {
      Statement{database, "DELETE FROM revision_authors WHERE first = ?1"}
          .bind(1, first.value())
          .run();
    } else {
      store.bind(1, first.value()).bind_blob(2, bytes).run();
    }
  }
}

}  // namespace quorate::backend
