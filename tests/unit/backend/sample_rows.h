// Rows and batches for tests of the backend.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "server/backend/backend_writer.h"
#include "server/backend_port/backend_port.h"
#include "server/mvcc/row.h"
#include "server/mvcc/row_set.h"

namespace quorate::backend::testing {

[[nodiscard]] mvcc::RowPtr put_row(std::int64_t number, std::string_view key,
                                   std::string_view value);
[[nodiscard]] mvcc::RowPtr tombstone_row(std::int64_t number, std::string_view key);
// All fields of a row as text, for comparing and printing.
[[nodiscard]] std::string text_of(const mvcc::Row& row);

// A batch with these rows and this applied index. Requires: the rows outlive the batch.
[[nodiscard]] replica::BackendBatch batch_of(const std::vector<mvcc::RowPtr>& rows,
                                             std::uint64_t applied);

[[nodiscard]] Options options_for(const std::string& path);

// Writes `count` rows, numbered from `first`, in one batch with this applied index.
void write_rows(BackendWriter& writer, std::int64_t first, std::int64_t count,
                std::uint64_t applied, std::string_view value = "value");

// The numbers from `first` to `last`.
[[nodiscard]] std::vector<RowNumber> numbers_of(std::int64_t first, std::int64_t last);
[[nodiscard]] mvcc::RowSet set_of(std::int64_t first, std::int64_t last);

// All rows, as the start of a server sees them.
[[nodiscard]] std::vector<std::string> all_rows(BackendWriter& writer);

}  // namespace quorate::backend::testing
