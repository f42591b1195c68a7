#include "server/mvcc/history_hash.h"

#include "common/crc32c.h"
#include "server/mvcc/stored_form.h"

namespace quorate::mvcc {
namespace {

bool has_any(const KeyIndex& index, Revision at) {
  if (at < Revision{}) return false;
  bool found = false;
  index.visit(KeyRange::all(), at, [&](const Found&) {
    found = true;
    return KeyIndex::Visit::stop;
  });
  return found;
}

}  // namespace

HistoryHash::HistoryHash(const Store& store, Revision at)
    : HistoryHash{store.index(), Of::revision, at, store.compacted(), has_any(store.index(), at)} {}

HistoryHash HistoryHash::of_compaction(const Store& store, Revision at, Revision before) {
  const auto& index = store.index();
  return {index, Of::compaction, at, before, index.keeps_any_at(at)};
}

HistoryHash::HistoryHash(const KeyIndex& index, Of of, Revision at, Revision compacted,
                         bool keeps_any)
    : index_{index},
      of_{of},
      at_{at},
      compacted_{compacted},
      keeps_any_{keeps_any},
      crc_{crc32c(0, "key")} {}

bool HistoryHash::counts(const Row& row) const {
  if (row.mod_revision() > compacted_) return true;
  // A compaction at a tombstone's own revision keeps the tombstone since etcd 3.5.16, and deletes
  // it in earlier releases. Both leave it out of the hash.
  if (row.mod_revision() == compacted_ && row.is_tombstone()) return false;
  if (of_ == Of::compaction && keeps_any_) return index_.is_kept_at(row.key(), row.number(), at_);
  // Rows that the last compaction dropped may still be in the backend. Of the rows that it kept,
  // etcd counts those that a compaction at `at_` would keep. If that one would keep no row, etcd
  // counts them all.
  const auto found = index_.find_at(row.key(), keeps_any_ ? at_ : compacted_);
  return found && found->row == row.number();
}

bool HistoryHash::add(const Row& row) {
  if (row.mod_revision() > at_) return false;
  if (!counts(row)) return true;
  bytes_.clear();
  append_stored_key(row, bytes_);
  append_stored_value(row, bytes_);
  crc_ = crc32c(crc_, bytes_);
  return true;
}

}  // namespace quorate::mvcc
