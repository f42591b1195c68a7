#include "server/datadir/snapshot/kept_rows.h"

#include <algorithm>

namespace quorate::datadir {

// As in KeyIndex::compact_slice, a tombstone at the compacted revision itself stays. A watch from
// that revision must see it.
bool KeptRows::is_recent(const mvcc::Row::Fields& row) const {
  if (row.kind == mvcc::RowKind::tombstone) return row.revision.main >= compacted_;
  return row.revision.main > compacted_;
}

void KeptRows::add(const mvcc::StoredRow& row) {
  const Revision revision = row.fields.revision.main;
  if (is_recent(row.fields)) ++recent_count_;
  if (revision > compacted_) return;
  // A compaction visits all keys. To keep the time linear, it waits for half as many rows. It also
  // waits for the end of a revision, because it cannot drop the tombstones of the current one.
  constexpr std::int64_t kUncompactedCountMin = 4096;
  if (++uncompacted_count_ > std::max(kUncompactedCountMin, index_.live_keys() / 2) &&
      revision > index_.last_revision()) {
    mvcc::RowSet dropped;
    index_.compact_slice({}, revision, SIZE_MAX, dropped);
    uncompacted_count_ = 0;
  }
  if (row.fields.kind == mvcc::RowKind::tombstone) {
    index_.remove(row.key, revision, index_.last_row().next());
  } else {
    index_.put(row.key, revision, index_.last_row().next());
  }
}

void KeptRows::finish() {
  revisions_.reserve(static_cast<std::size_t>(index_.live_keys()));
  index_.visit(mvcc::KeyRange::all(), Revision{}, [this](const mvcc::Found& found) {
    revisions_.push_back(found.mod_revision);
    return mvcc::KeyIndex::Visit::go_on;
  });
  std::ranges::sort(revisions_);
}

bool KeptRows::contains(const mvcc::StoredRow& row) const {
  if (is_recent(row.fields)) return true;
  if (row.fields.kind == mvcc::RowKind::tombstone) return false;
  const auto newest = index_.find(row.key);
  return newest && newest->mod_revision == row.fields.revision.main;
}

bool KeptRows::may_have_any(Revision after, Revision last) const {
  const auto next = std::ranges::upper_bound(revisions_, after);
  return last >= compacted_ || (next != revisions_.end() && *next <= last);
}

}  // namespace quorate::datadir
