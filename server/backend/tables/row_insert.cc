#include "server/backend/tables/row_insert.h"

#include <string>

#include <sqlite3.h>

#include "common/ensure.h"
#include "server/backend_port/row_checksum.h"

namespace quorate::backend {
namespace {

// A run of rows with consecutive numbers takes one statement, and half of the time: SQLite numbers
// the rows itself (https://sqlite.org/autoinc.html), and need not search for their place.
constexpr int kRunRows = 32;
constexpr int kContentColumns = 9;

// OR FAIL: SQLite keeps no journal to undo this statement alone.
const std::string kInsertContent =
    "INSERT OR FAIL INTO revisions(main, sub, key, value, create_revision, version, lease, "
    "deleted, "
    "checksum";

std::string run_sql() {
  std::string sql = kInsertContent + ") VALUES ";
  for (int row = 0; row < kRunRows; ++row) sql += "(?, ?, ?, ?, ?, ?, ?, ?, ?),";
  sql.pop_back();
  return sql;
}

// `bound` is the row whose values these parameters still have, or null. Most rows repeat three.
Statement& bind_content(Statement& insert, int first, const mvcc::StoredRow& row,
                        const mvcc::StoredRow* bound, RowSum& sum) {
  const std::int32_t checksum = mvcc::row_checksum(row.fields, row.key, row.value);
  sum.add(checksum);
  if (bound == nullptr || bound->fields.revision.sub != row.fields.revision.sub ||
      bound->fields.lease != row.fields.lease || bound->fields.kind != row.fields.kind) {
    insert.bind(first + 1, row.fields.revision.sub)
        .bind(first + 6, row.fields.lease.value())
        .bind(first + 7, row.fields.kind == mvcc::RowKind::tombstone ? 1 : 0);
  }
  return insert.bind(first, row.fields.revision.main.value())
      .bind_blob(first + 2, row.key)
      .bind_blob(first + 3, row.value)
      .bind(first + 4, row.fields.create_revision.value())
      .bind(first + 5, row.fields.version)
      .bind(first + 8, checksum);
}

}  // namespace

RowInsert::RowInsert(Database& database)
    : database_{database},
      one_{database, (kInsertContent + ", row) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)").c_str()},
      run_{database, run_sql().c_str()} {}

// The first row always names its number: compaction may have removed the one before it.
RowSum RowInsert::add(std::span<const mvcc::StoredRow> rows) {
  RowSum sum;
  const auto number = [&](std::size_t at) { return rows[at].fields.number.value(); };
  const auto begins_run = [&](std::size_t at) {
    const std::size_t end = at + kRunRows;
    return at > 0 && end <= rows.size() && number(end - 1) == number(at - 1) + kRunRows;
  };
  for (std::size_t at = 0; at < rows.size();) {
    std::size_t end = at;
    while (begins_run(end)) end += kRunRows;
    if (end > at) {
      add_run(rows.subspan(at, end - at), sum);
      at = end;
    } else {
      bind_content(one_, 1, rows[at], nullptr, sum).bind(kContentColumns + 1, number(at)).run();
      ++at;
    }
  }
  return sum;
}

// Executes the statement once for each kRunRows rows.
void RowInsert::add_run(std::span<const mvcc::StoredRow> rows, RowSum& sum) {
  ENSURE(rows.size() % kRunRows == 0);
  for (std::size_t at = 0; at < rows.size(); ++at) {
    const int slot = static_cast<int>(at % kRunRows);
    const mvcc::StoredRow* bound = at < kRunRows ? nullptr : &rows[at - kRunRows];
    bind_content(run_, 1 + slot * kContentColumns, rows[at], bound, sum);
    if (slot == kRunRows - 1) run_.run();
  }
  if (sqlite3_last_insert_rowid(database_.handle()) != rows.back().fields.number.value()) {
    throw SqliteError{database_.path() + " has rows that this server did not write",
                      SqliteError::Cause::corrupt};
  }
}

}  // namespace quorate::backend
