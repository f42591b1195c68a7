// Copies the history of all keys from a snapshot file into a backend.
#pragma once

#include <cstdint>
#include <optional>

#include "common/boltfile/file.h"
#include "common/function_ref.h"
#include "common/result.h"
#include "server/backend/snapshot/row_loader.h"
#include "server/datadir/snapshot/missing_leases.h"
#include "server/mvcc/row.h"

namespace quorate::datadir {

// Copies the rows up to revision `until`, or all rows. Returns the last row; its number is 0 if
// there are no rows. `progress` is called periodically with the bytes copied so far, and an error
// from it stops the copy. `missing` is told of every row. Backend failures throw SqliteError.
Result<mvcc::Row::Fields> copy_rows(const boltfile::File& file, std::optional<Revision> until,
                                    backend::RowLoader& rows,
                                    FunctionRef<Status(std::uint64_t bytes)> progress,
                                    MissingLeases* missing = nullptr);

}  // namespace quorate::datadir
