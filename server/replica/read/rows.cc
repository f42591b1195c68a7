#include "server/replica/read/rows.h"

#include <utility>

#include "server/mvcc/row_gaps.h"

namespace quorate::replica {
namespace {

// One fetch copies at most this much on the main thread. The reader threads read the rest.
constexpr std::size_t kCopiedBytesMax = std::size_t{2} << 20;
// More rows are worth the trip to a reader thread: finding them is most of the work of a list.
constexpr std::size_t kCopiedRowsMax = 128;

}  // namespace

std::vector<mvcc::RowPtr> Rows::find(std::span<const RowNumber> numbers,
                                     std::size_t copied_bytes_max) const {
  std::vector<mvcc::RowPtr> rows(numbers.size());
  std::size_t missing = 0;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (const mvcc::RowPtr* row = store_.cache().find(numbers[i])) {
      rows[i] = *row;
    } else {
      ++missing;
    }
  }
  if (missing > 0 && missing <= kCopiedRowsMax) {
    backend_.read_resident(numbers, rows, copied_bytes_max);
    for (const mvcc::RowPtr& row : rows) {
      if (row) store_.cache().was_read(row);
    }
  }
  return rows;
}

std::optional<std::vector<mvcc::RowPtr>> Rows::find_in_memory(const std::vector<RowNumber>& numbers,
                                                              std::size_t bytes_max) const {
  std::vector<mvcc::RowPtr> rows = find(numbers, bytes_max);
  std::size_t bytes = 0;
  for (const mvcc::RowPtr& row : rows) {
    if (!row) return std::nullopt;
    bytes += row->footprint();
  }
  if (bytes > bytes_max) return std::nullopt;
  return rows;
}

void Rows::fetch(const std::vector<RowNumber>& numbers, Done done) const {
  std::vector<mvcc::RowPtr> rows = find(numbers, kCopiedBytesMax);
  std::vector<RowNumber> missing = mvcc::missing_numbers(numbers, rows);
  if (missing.empty()) return done(std::move(rows));
  // This object may be destroyed before the callback runs, but the cache is not.
  backend_.read(std::move(missing),
                [&cache = store_.cache(), rows = std::move(rows),
                 done = std::move(done)](Result<std::vector<mvcc::RowPtr>> read) mutable {
                  if (!read) return done(read.error());
                  for (const mvcc::RowPtr& row : *read) cache.was_read(row);
                  mvcc::fill_gaps(rows, std::move(*read));
                  done(std::move(rows));
                });
}

}  // namespace quorate::replica
