#include "server/backend/tables/row_checksum.h"

#include <string>

#include "server/backend/sqlite/sqlite.h"
#include "server/backend_port/row_checksum.h"

namespace quorate::backend {

std::string mismatch_at(Revision main) {
  return "a change of revision " + std::to_string(main.value()) + " does not match its checksum";
}

void check_row(const mvcc::Row::Fields& fields, std::string_view key, std::string_view value,
               std::optional<std::int64_t> stored) {
  if (!stored || *stored == mvcc::row_checksum(fields, key, value)) return;
  throw SqliteError{mismatch_at(fields.revision.main), SqliteError::Cause::damaged};
}

const char* checksum_column(Database& database) {
  const auto found = database.number(
      "SELECT count(*) FROM pragma_table_info('revisions') WHERE name = 'checksum'");
  return found > 0 ? "checksum" : "NULL";
}

}  // namespace quorate::backend
