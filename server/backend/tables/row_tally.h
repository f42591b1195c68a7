// Verifies that the table `revisions` is complete. A row's checksum says nothing about the rows
// that are missing, or about old rows that a lost write has brought back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "server/backend/sqlite/sqlite.h"
#include "server/backend/tables/row_checksum.h"
#include "server/mvcc/row.h"

namespace quorate::backend {

// All failures throw SqliteError.

// The revision of the last compaction that has begun, or 0.
[[nodiscard]] Revision compacted_revision(Database& database);

// Only a compaction leaves gaps between the row numbers. This check needs no sum, so it also works
// on a file of an earlier release. Release 0.2 overwrote a sum that differed, so the check runs
// until the heads have a trusted sum.
class GapCheck {
 public:
  // Call for consecutive rows of the table.
  void add(const Database& database, const mvcc::Row::Fields& row, Revision compacted);

 private:
  RowNumber last_row_;
  Revision last_revision_;
};

[[nodiscard]] SqliteError wrong_row_sum(const Database& database);

// A row's head is all that the index takes from it: the key and the numbers. If a row contradicts
// its checksum, the sum of the heads tells whether the index is still right.
[[nodiscard]] std::int32_t head_checksum(const mvcc::Row::Fields& fields, std::string_view key);
inline constexpr const char* kHeadColumns =
    "main, sub, key, create_revision, version, lease, deleted";
// The statement selects kHeadColumns first.
[[nodiscard]] std::int32_t head_checksum(const Statement& row);
// The sum that the heads must have. It is known once this release has written or checked all rows.
[[nodiscard]] std::optional<RowSum> trusted_heads(Database& database);
// Throws if the manifest has another sum of the heads. Reads all rows.
void verify_heads(Database& database, const std::string& finding);

// For one pass over all rows. It compares them with their trusted sum, and looks for gaps.
class RowTally {
 public:
  // The connection must outlive this tally, and see one state of the file until finish().
  explicit RowTally(Database& database);

  // Without the checksum of every row, the sum is not compared.
  void add(const mvcc::Row::Fields& row, std::optional<std::int64_t> checksum);
  void finish() const;
  // If finish() has passed all the same, that sum may be stale.
  [[nodiscard]] bool differs_from_stored_sum() const;

 private:
  Database& database_;
  std::optional<RowSum> expected_;
  bool is_trusted_;
  Revision compacted_;
  RowSum sum_;
  std::optional<GapCheck> gaps_;
};

}  // namespace quorate::backend
