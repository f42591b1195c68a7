#include "server/backend/verification.h"

#include <algorithm>
#include <utility>

#include "server/backend/read/row_scan.h"
#include "server/backend/sqlite/retrying_files.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/backend/tables/manifest.h"

namespace quorate::backend {
namespace {

// SQLite's own check reads the file backwards, page by page, and cannot be cancelled. That takes
// many minutes if the file is not in the page cache.
constexpr std::int64_t kStructureBytesMax = std::int64_t{2} << 30;

MemberId verify_once(const std::string& path, const std::atomic<bool>& is_cancelled) {
  Database database{path, Database::Access::scan};
  database.stop_when(is_cancelled);
  const Transaction moment{database};
  verify_backend(database);
  return read_manifest(database).value_or(Manifest{}).origin;
}

}  // namespace

void run_integrity_check(Database& database, const char* pragma) {
  const std::uint64_t failed_before = failed_reads();
  std::string found = database.text(pragma);
  if (found == "ok") return;
  if (failed_reads() != failed_before) {
    throw SqliteError{database.path() + ": disk I/O error", SqliteError::Cause::unreadable};
  }
  // The check reports a lack of memory for a page as a finding too.
  if (found.ends_with("error code=7") || found.find("failed to get page") != std::string::npos) {
    throw SqliteError{database.path() + ": out of memory"};
  }
  std::ranges::replace(found, '\n', ' ');
  throw corruption_in(database, "SQLite's integrity check reports: " + found);
}

void verify_structure(Database& database) {
  const std::int64_t pages = database.number("PRAGMA page_count");
  if (pages * database.number("PRAGMA page_size") > kStructureBytesMax) return;
  run_integrity_check(database, "PRAGMA quick_check(1)");
  // SQLite 3.40 skips the list of free pages if a view comes first among its tables.
  run_integrity_check(database, "PRAGMA quick_check(sqlite_schema)");
}

void verify_backend(Database& database) {
  verify_tables(database);
  RowScan{database, RowScan::Reads::bytes}.resume(
      [](const RowScan::Row& /*row*/) { return RowScan::Then::go_on; });
  verify_structure(database);
}

Verification verify_file(const std::string& path, const std::atomic<bool>& is_cancelled) {
  using Outcome = Verification::Outcome;
  for (bool was_corrupt = false;;) {
    try {
      return {.outcome = Outcome::intact, .origin = verify_once(path, is_cancelled)};
    } catch (const SqliteError& error) {
      using Cause = SqliteError::Cause;
      if (error.cause() == Cause::unreadable) return {Outcome::unreadable, error.what()};
      if (error.cause() != Cause::corrupt) return {Outcome::unknown, error.what()};
      if (std::exchange(was_corrupt, true)) return {Outcome::corrupt, error.what()};
    }
  }
}

}  // namespace quorate::backend
