// etcd's HashKV: a hash of the history. Members with the same state get the same hash, however far
// each has got with deleting compacted rows.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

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

  // Walks a slice of the index, to find the rows up to the compacted revision that count: the kept
  // rows. Call it until it returns true, before the functions below.
  [[nodiscard]] bool prepare();
  // The numbers of the next few kept rows, ascending; empty if none follows. They are valid until
  // the next call of this function or of add(). Requires: `after` never goes back.
  [[nodiscard]] std::span<const RowNumber> kept_after(RowNumber after);
  // Call for each row in history order, from the first. A row up to the compacted revision may be
  // left out unless it is kept. Returns false if no later row counts.
  bool add(const Row& row);

  [[nodiscard]] std::uint32_t value() const;
  [[nodiscard]] Revision at() const { return at_; }
  [[nodiscard]] Revision compacted() const { return compacted_; }

 private:
  HistoryHash(const KeyIndex& index, Revision at, Revision compacted, bool keeps_any);
  [[nodiscard]] bool counts(const Row& row);

  const KeyIndex& index_;
  Revision at_;
  Revision compacted_;
  Revision kept_at_;                     // a row is kept if a read at this revision sees it
  std::optional<std::string> next_key_;  // of prepare(); nothing when it is done
  RowSet kept_;
  std::vector<RowNumber> next_kept_;  // taken out of `kept_`
  std::size_t passed_ = 0;            // of `next_kept_`
  std::uint32_t crc_ = 0;
  std::string pending_{"key"};  // the bytes that `crc_` still lacks
};

}  // namespace quorate::mvcc
