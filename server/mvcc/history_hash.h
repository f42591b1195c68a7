// etcd's HashKV: a hash of the history. Members with the same state get the same hash, however far
// each has got with deleting compacted rows.
#pragma once

#include <cstdint>
#include <string>

#include "server/mvcc/store.h"

namespace quorate::mvcc {

// CRC-32C of the bytes "key", then of every row as etcd stores it: the revision as the key, the
// KeyValue as the value. Rows that a compaction is about to delete do not count. Thread: main.
class HistoryHash {
 public:
  // Requires: `at` is negative (no row counts), or store.read_revision(at) succeeds and the caller
  // pins that revision while it adds rows.
  HistoryHash(const Store& store, Revision at);
  // The hash that a compaction at `at` computes. `before` is the revision of the previous
  // compaction. Requires: no row has been dropped since that compaction.
  [[nodiscard]] static HistoryHash of_compaction(const Store& store, Revision at, Revision before);

  // Call for each row in history order, from the first. Returns false if no later row counts.
  bool add(const Row& row);

  [[nodiscard]] std::uint32_t value() const { return crc_; }
  [[nodiscard]] Revision at() const { return at_; }
  [[nodiscard]] Revision compacted() const { return compacted_; }

 private:
  enum class Of : std::uint8_t { revision, compaction };
  HistoryHash(const KeyIndex& index, Of of, Revision at, Revision compacted, bool keeps_any);
  [[nodiscard]] bool counts(const Row& row) const;

  const KeyIndex& index_;
  Of of_;
  Revision at_;
  Revision compacted_;
  bool keeps_any_;
  std::uint32_t crc_;
  std::string bytes_;  // of the row being added
};

}  // namespace quorate::mvcc
