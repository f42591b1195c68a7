#include "server/replica/read/rows.h"

#include <utility>

namespace quorate::replica {
namespace {

// Rows found so far; the cold ones are filled in when they arrive.
struct Partial {
  std::vector<mvcc::RowPtr> rows;
  std::vector<std::size_t> gaps;  // positions of the cold ones
  Rows::Done done;
};

}  // namespace

mvcc::RowPtr Rows::find(RowNumber number) const {
  if (const mvcc::RowPtr* row = store_.cache().find(number)) return *row;
  const mvcc::RowPtr* row = store_.current().find(number);
  return row == nullptr ? mvcc::RowPtr{} : *row;
}

std::optional<std::vector<mvcc::RowPtr>> Rows::find_in_memory(const std::vector<RowNumber>& numbers,
                                                              std::size_t bytes_max) const {
  if (auto rows = store_.current().find(numbers, bytes_max)) return rows;
  std::vector<mvcc::RowPtr> rows;
  rows.reserve(numbers.size());
  std::size_t bytes = 0;
  for (const RowNumber number : numbers) {
    rows.push_back(find(number));
    if (!rows.back()) return std::nullopt;
    bytes += rows.back()->footprint();
    if (bytes > bytes_max) return std::nullopt;
  }
  return rows;
}

std::size_t Rows::fetch(const std::vector<RowNumber>& numbers, Done done) const {
  Partial partial;
  partial.rows.reserve(numbers.size());
  std::vector<RowNumber> cold;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    partial.rows.push_back(find(numbers[i]));
    if (partial.rows.back()) continue;
    partial.gaps.push_back(i);
    cold.push_back(numbers[i]);
  }
  const std::size_t looked_up = cold.size();
  if (looked_up == 0) {
    done(std::move(partial.rows));
    return 0;
  }
  partial.done = std::move(done);
  using Read = mvcc::RowCache::Read;
  const Read how = looked_up <= 16 ? Read::alone : Read::in_list;
  // This object may be destroyed before the callback runs, but the cache is not.
  backend_.read(std::move(cold), [&cache = store_.cache(), how, partial = std::move(partial)](
                                     Result<std::vector<mvcc::RowPtr>> read) mutable {
    if (!read) return partial.done(read.error());
    for (std::size_t i = 0; i < partial.gaps.size(); ++i) {
      cache.add_cold((*read)[i], how);
      partial.rows[partial.gaps[i]] = std::move((*read)[i]);
    }
    partial.done(std::move(partial.rows));
  });
  return looked_up;
}

}  // namespace quorate::replica
