#include "server/mvcc/read/short_read.h"

#include <algorithm>
#include <shared_mutex>
#include <utility>

#include "server/mvcc/read/expected_row.h"

namespace quorate::mvcc {
namespace {

// These limit the time for which a read keeps the main thread from changing the store, and the
// other clients of its own thread waiting.
constexpr std::size_t kShortKeysMax = 1024;
constexpr std::size_t kShortBytesMax = std::size_t{256} << 10;

struct Located {
  ShortRead read{};  // with a null for each row that is not in the cache
  std::vector<RowNumber> numbers{};
  std::vector<ExpectedRow> expected{};
  std::size_t bytes = 0;
};

std::optional<Located> locate(const Store& store, const RangeOp& op, Revision at) {
  const std::shared_lock unchanged{store.change_lock()};
  if (store.is_restoring() || !store.read_revision(at)) return std::nullopt;
  Located out;
  RangeScan scan = store.scan(op, at);
  const bool is_whole = scan.advance(store.index(), kShortKeysMax, [&](const Found& found) {
    // The scan goes one key past the limit to learn whether there are more.
    out.read.has_more = op.limit > 0 && std::ssize(out.numbers) == op.limit;
    if (out.read.has_more) return;
    out.numbers.push_back(found.row);
    out.expected.emplace_back(found);
  });
  if (!is_whole) return std::nullopt;
  out.read.count = scan.count();
  out.read.rows.resize(out.numbers.size());
  for (std::size_t i = 0; i < out.numbers.size(); ++i) {
    const RowPtr* const cached = store.cache().find(out.numbers[i]);
    if (cached == nullptr) continue;
    const Row& row = **cached;
    out.bytes += row.footprint();
    if (out.bytes > kShortBytesMax) return std::nullopt;
    out.read.rows[i] = RowPtr::make(row.fields(), row.key(), row.value());
  }
  return out;
}

}  // namespace

std::optional<ShortRead> read_short(const Store& store, const RangeOp& op, Revision newest,
                                    const ReadResident& resident) {
  if (needs_all_rows(op) || op.at > newest) return std::nullopt;
  auto located = locate(store, op, op.at > Revision{} ? op.at : newest);
  if (!located) return std::nullopt;
  std::vector<RowPtr>& rows = located->read.rows;
  if (!std::ranges::all_of(rows, &RowPtr::operator bool)) {
    resident(located->numbers, rows, kShortBytesMax - located->bytes);
  }
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!rows[i] || !located->expected[i].matches(*rows[i])) return std::nullopt;
  }
  return std::move(located->read);
}

}  // namespace quorate::mvcc
