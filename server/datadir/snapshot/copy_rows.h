// Copies the history of all keys from a snapshot file into a backend.
#pragma once

#include <cstdint>
#include <optional>

#include "common/boltfile/file.h"
#include "common/function_ref.h"
#include "common/result.h"
#include "server/backend/snapshot/row_loader.h"
#include "server/mvcc/stored_form.h"

namespace quorate::datadir {

// Calls `take` with the rows up to revision `until`, or with all rows. `progress` is called
// periodically with the bytes read so far, and an error from it stops the reading.
Status read_rows(const boltfile::File& file, std::optional<Revision> until,
                 FunctionRef<void(const mvcc::StoredRow&)> take,
                 FunctionRef<Status(std::uint64_t bytes)> progress);

// Adds the row with the number after that of `last`, and makes it the last row. Backend failures
// throw SqliteError.
void append_row(const mvcc::StoredRow& row, mvcc::Row::Fields& last, backend::RowLoader& rows);

// Appends all rows. Returns the last row; its number is 0 if there are no rows.
Result<mvcc::Row::Fields> copy_rows(const boltfile::File& file, backend::RowLoader& rows,
                                    FunctionRef<Status(std::uint64_t bytes)> progress);

}  // namespace quorate::datadir
