// Rows and batches for tests of the table's file.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "server/backend/backend_writer.h"
#include "server/mvcc/row.h"
#include "server/mvcc/row_set.h"
#include "server/replica/ports.h"

namespace quorate::backend::testing {

[[nodiscard]] mvcc::RowPtr put_row(std::int64_t number, std::string_view key,
                                   std::string_view value);
[[nodiscard]] mvcc::RowPtr tombstone_row(std::int64_t number, std::string_view key);
// Everything a row says, to be compared and printed.
[[nodiscard]] std::string text_of(const mvcc::Row& row);

// What was applied up to an entry. Requires: the rows outlive the batch.
[[nodiscard]] replica::BackendBatch batch_of(const std::vector<mvcc::RowPtr>& rows,
                                             std::uint64_t applied);

[[nodiscard]] Options options_for(const std::string& path);

// Puts rows numbered `first` and on, `count` of them, in one batch at this applied index.
void write_rows(BackendWriter& writer, std::int64_t first, std::int64_t count,
                std::uint64_t applied, std::string_view value = "value");

// The numbers from `first` to `last`.
[[nodiscard]] std::vector<RowNumber> numbers_of(std::int64_t first, std::int64_t last);
[[nodiscard]] mvcc::RowSet set_of(std::int64_t first, std::int64_t last);

// All rows, as the start of a server sees them.
[[nodiscard]] std::vector<std::string> all_rows(BackendWriter& writer);

}  // namespace quorate::backend::testing
