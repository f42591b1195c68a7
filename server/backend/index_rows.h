// Reads and checks the rows from which a start builds the key index.
#pragma once

#include <string>

#include "common/function_ref.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/mvcc/row.h"

namespace quorate::backend {

// See Backend::load_rows(). The rows come in the order of their numbers.
// Requires: `database` has no open transaction, and nobody writes to its file meanwhile.
[[nodiscard]] std::string read_index_rows(Database& database, RowNumber first,
                                          FunctionRef<void(mvcc::RowPtr)> take);

}  // namespace quorate::backend
