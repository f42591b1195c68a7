// The history of all keys on its way from a snapshot file into a table.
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

// Copies the rows up to revision `until`, or all. Returns the last one: its number is 0 if there
// are none. `progress` is called now and then with the bytes of the file that are done; an error of
// its own ends the copying. `missing` sees every row. Failures of the table throw SqliteError.
Result<mvcc::Row::Fields> copy_rows(const boltfile::File& file, std::optional<Revision> until,
                                    backend::RowLoader& rows,
                                    FunctionRef<Status(std::uint64_t bytes)> progress,
                                    MissingLeases* missing = nullptr);

}  // namespace quorate::datadir
