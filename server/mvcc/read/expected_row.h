// What the index knows of a row. A checksum does not show that the backend has returned another
// row than the one that was asked for, so each row is held against the index too.
#pragma once

#include <cstdint>

#include "common/crc32c.h"
#include "server/mvcc/key_index.h"
#include "server/mvcc/row.h"

namespace quorate::mvcc {

// True if the row has the numbers that the index has found. Does not compare the keys.
[[nodiscard]] inline bool has_numbers(const Row& row, const Found& found) {
  if (row.mod_revision() != found.mod_revision) return false;
  if (row.is_tombstone() != (found.kind == RowKind::tombstone)) return false;
  if (found.version == 0) return true;
  return row.version() == found.version && row.create_revision() == found.create_revision;
}

// A list notes this for each key while it walks the index. That costs far less than looking up each
// row's key afterwards.
class ExpectedRow {
 public:
  explicit ExpectedRow(const Found& found) : found_{found}, key_checksum_{crc32c(0, found.key)} {
    found_.key = {};
  }

  [[nodiscard]] bool matches(const Row& row) const {
    return has_numbers(row, found_) && crc32c(0, row.key()) == key_checksum_;
  }

 private:
  Found found_;  // without the key
  std::uint32_t key_checksum_;
};

}  // namespace quorate::mvcc
