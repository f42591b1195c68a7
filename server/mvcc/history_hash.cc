#include "server/mvcc/history_hash.h"

#include "common/crc32c.h"
#include "common/ensure.h"
#include "server/mvcc/slices/effort.h"
#include "server/mvcc/stored_form.h"

namespace quorate::mvcc {
namespace {

// A slice of prepare() takes about 100 us.
constexpr std::size_t kKeysPerHashSlice = 4000;
constexpr std::size_t kKeptRowsAtOnce = 500;
// The CRC of a long text is three times as fast, so short rows are gathered up to this size.
constexpr std::size_t kGatheredBytes = 8 << 10;
// A longer value is not worth its copy.
constexpr std::size_t kGatheredValueBytesMax = 2 << 10;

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
    : HistoryHash{store.index(), at, store.compacted(), has_any(store.index(), at)} {}

HistoryHash HistoryHash::of_compaction(const Store& store, Revision at, Revision before) {
  const auto& index = store.index();
  return {index, at, before, index.keeps_any_at(at)};
}

// Of the rows that the last compaction kept, etcd counts those that a compaction at `at` would
// keep. If that one would keep no row, etcd counts them all.
HistoryHash::HistoryHash(const KeyIndex& index, Revision at, Revision compacted, bool keeps_any)
    : index_{index}, at_{at}, compacted_{compacted}, kept_at_{keeps_any ? at : compacted} {
  if (at > Revision{} && compacted > Revision{}) next_key_.emplace();
}

// The visit finds no tombstones. A compaction at a tombstone's own revision keeps the tombstone
// since etcd 3.5.16, and deletes it in earlier releases. Both leave it out of the hash.
bool HistoryHash::prepare() {
  if (!next_key_) return true;
  Effort effort{kKeysPerHashSlice};
  const auto keep = [this](const Found& found) {
    if (found.mod_revision <= compacted_) kept_.add(found.row);
    return KeyIndex::Visit::go_on;
  };
  next_key_ = index_.visit(KeyRange::from(*next_key_), kept_at_, keep, &effort);
  if (next_key_) next_key_->push_back('\0');
  return !next_key_;
}

std::span<const RowNumber> HistoryHash::kept_after(RowNumber after) {
  ENSURE(!next_key_);
  while (true) {
    while (passed_ < next_kept_.size() && next_kept_[passed_] <= after) ++passed_;
    if (passed_ < next_kept_.size() || kept_.is_empty()) break;
    next_kept_ = kept_.take_first(kKeptRowsAtOnce);
    passed_ = 0;
  }
  return std::span<const RowNumber>{next_kept_}.subspan(passed_);
}

// Rows that the last compaction dropped may still be in the backend. A kept row is known by its
// number alone, so it counts even if its key is corrupt.
bool HistoryHash::counts(const Row& row) {
  if (row.mod_revision() > compacted_) return true;
  const std::span<const RowNumber> kept = kept_after(row.number().prev());
  return !kept.empty() && kept.front() == row.number();
}

bool HistoryHash::add(const Row& row) {
  if (row.mod_revision() > at_) return false;
  if (!counts(row)) return true;
  const Row::Fields fields = row.fields();
  append_stored_key(fields, pending_);
  const std::string_view bytes = append_stored_head(fields, row.key(), row.value(), pending_);
  if (bytes.size() > kGatheredValueBytesMax || pending_.size() >= kGatheredBytes) {
    crc_ = crc32c(value(), bytes);
    pending_.clear();
  } else {
    pending_ += bytes;
  }
  append_stored_tail(fields, row.key(), pending_);
  return true;
}

std::uint32_t HistoryHash::value() const {
  return crc32c(crc_, pending_);
}

}  // namespace quorate::mvcc
