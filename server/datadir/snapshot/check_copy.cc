#include "server/datadir/snapshot/check_copy.h"

#include <algorithm>
#include <string>

#include "server/backend/read/row_scan.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/backend/tables/manifest.h"
#include "server/backend/tables/row_tally.h"
#include "server/backend/verification.h"

namespace quorate::datadir {

void check_structure(const std::filesystem::path& backend) {
  backend::Database database{backend.string(), backend::Database::Access::read};
  backend::run_integrity_check(database, "PRAGMA integrity_check(1)");
}

bool is_of_one_moment(const std::filesystem::path& backend) {
  backend::Database database{backend.string(), backend::Database::Access::read};
  return !backend::find_table_mismatch(database);
}

void accept_mixed_moments(const std::filesystem::path& backend) {
  backend::Database database{backend.string(), backend::Database::Access::write};
  backend::void_manifest(database);
}

// Example: cp reads table.db, the server makes a checkpoint and begins table.db-wal anew, and cp
// reads that file. The structure can be intact, but a page lacks the rows of the checkpoint.
Result<Revision> check_revisions(const std::filesystem::path& backend) {
  backend::Database database{backend.string(), backend::Database::Access::read};
  // Every later revision has a row. A new store has revision 1, which has none.
  Revision newest = std::max(Revision{1}, backend::compacted_revision(database));
  bool has_gap = false;
  backend::RowScan{database, backend::RowScan::Reads::bytes}.resume([&](const auto& row) {
    const Revision revision = row.fields.revision.main;
    has_gap = revision > newest.next();
    if (has_gap) return backend::RowScan::Then::pause;
    newest = std::max(newest, revision);
    return backend::RowScan::Then::go_on;
  });
  if (has_gap) {
    return Error{Code::data_loss, "it lacks revision " + std::to_string(newest.next().value())};
  }
  return newest;
}

}  // namespace quorate::datadir
