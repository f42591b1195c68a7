#include "server/backend/read/value_sizes.h"

#include <array>
#include <numeric>
#include <optional>

#include "server/backend/sqlite/sqlite.h"

namespace quorate::backend {
namespace {

// A search from the table's root costs about as much as this many steps to the next row.
constexpr std::int64_t kStepsPerSearch = 4;
// A page has a few tens of small rows. So rows that lie this close together need most pages.
constexpr std::int64_t kDenseDistance = 32;
// Most of a larger value lies in overflow pages, which its size does not need.
constexpr std::size_t kPageBytes = 4096;
constexpr std::size_t kSampleRows = 32;

// length() does not read a blob (https://sqlite.org/lang_corefunc.html#length).
std::vector<std::uint32_t> select_sizes(Database& database, std::span<const RowNumber> rows) {
  const Transaction transaction{database};  // one lock for all
  Statement select{database,
                   "SELECT row, length(value) FROM revisions WHERE row >= ?1 ORDER BY row"};
  std::vector<std::uint32_t> sizes;
  sizes.reserve(rows.size());
  std::int64_t at = 0;  // the statement's row; 0 before the first
  for (const RowNumber row : rows) {
    if (at == 0 || row.value() - at > kStepsPerSearch) {
      select.reset();
      select.bind(1, row.value());
    }
    while (at < row.value() && select.step()) at = select.column(0);
    if (at != row.value()) {
      throw SqliteError{"row " + std::to_string(row.value()) + " is missing from the backend"};
    }
    sizes.push_back(static_cast<std::uint32_t>(select.column(1)));
  }
  return sizes;
}

// True if the rows' sizes need most pages of their part of the file, so reading ahead pays.
bool are_dense(Database& database, std::span<const RowNumber> rows) {
  const std::int64_t distance = (rows.back().value() - rows.front().value()) / std::ssize(rows);
  if (rows.size() < kSampleRows || distance > kDenseDistance) return false;
  std::array<RowNumber, kSampleRows> sample;
  for (std::size_t i = 0; i < kSampleRows; ++i) sample[i] = rows[i * rows.size() / kSampleRows];
  const std::vector<std::uint32_t> sizes = select_sizes(database, sample);
  return std::accumulate(sizes.begin(), sizes.end(), std::size_t{0}) <= kSampleRows * kPageBytes;
}

}  // namespace

Result<std::vector<std::uint32_t>> read_value_sizes(const std::string& path,
                                                    std::span<const RowNumber> rows,
                                                    const std::atomic<bool>& is_cancelled) {
  if (rows.empty()) return std::vector<std::uint32_t>{};
  try {
    const OpenScan scan{path};  // however few pages it reads, a vacuum must wait for it
    std::optional<Database> database{std::in_place, path, Database::Access::read};
    if (are_dense(*database, rows)) database.emplace(path, Database::Access::scan);
    database->stop_when(is_cancelled);
    return select_sizes(*database, rows);
  } catch (const SqliteError& error) {
    return Error{Code::unavailable, std::string{"reading the backend failed: "} + error.what()};
  }
}

}  // namespace quorate::backend
