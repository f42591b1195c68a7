// Reading at a revision and over ranges.
#include <algorithm>

#include "server/mvcc/key_changes.h"
#include "server/mvcc/key_index.h"
#include "server/mvcc/key_index_state.h"
#include "server/mvcc/slices/effort.h"

namespace quorate::mvcc {

using keytree::Change;
using keytree::Entry;
using keytree::History;
using keytree::Node;
using keytree::Path;

namespace {

// Rebuilds the full keys of a leaf. The prefix is copied once for each leaf.
class KeyReader {
 public:
  void enter(const Node& leaf) {
    leaf_ = &leaf;
    buffer_ = leaf.prefix();
    prefix_size_ = buffer_.size();
  }
  std::string_view key(std::uint32_t i) {
    if (const auto* key = leaf_->long_key(i)) return key->view();
    buffer_.resize(prefix_size_);
    return buffer_.append(leaf_->rest(i));
  }

 private:
  const Node* leaf_ = nullptr;
  std::string buffer_;
  std::size_t prefix_size_ = 0;
};

// The caller of these three fills in the key.
Found only_put(const Entry& entry) {
  return {{}, entry.revision(), entry.row(), entry.revision(), 1};
}

Found found_in(const History& history, const Change& change) {
  if (change.is_tombstone()) return {{}, change.main(), change.row(), {}, 0, RowKind::tombstone};
  if (&change != &history.newest()) return {{}, change.main(), change.row()};
  const auto& generation = history.generation();
  return {{}, change.main(), change.row(), generation.create_revision, generation.version};
}

// The version of an entry that a read at `at` sees.
std::optional<Found> seen_at(const Entry& entry, Revision at) {
  if (!entry.has_history()) {
    if (entry.revision() > at) return std::nullopt;
    return only_put(entry);
  }
  if (entry.cell().is_dead_at(at)) return std::nullopt;
  const Change* change = entry.history()->at(at);
  if (change == nullptr || change->is_tombstone()) return std::nullopt;
  return found_in(*entry.history(), *change);
}

// The positions in a leaf that are within the range, as a half-open interval.
struct Span {
  std::uint32_t begin;
  std::uint32_t end;
};

Span span_of(const Node& leaf, const KeyRange& range) {
  const auto [begin, is_exact] = leaf.search(range.begin_key());
  switch (range.shape()) {
    case KeyRange::Shape::single:
      return {begin, begin + (is_exact ? 1 : 0)};
    case KeyRange::Shape::bounded:
      return {begin, std::max(begin, leaf.search(range.end_key()).at)};
    case KeyRange::Shape::open:
      break;
  }
  return {begin, leaf.count()};
}

// Histories are scattered over the heap. Prefetching lets their cache misses overlap. A read at
// `at` does not need the histories of the keys that were deleted by then.
void prefetch_histories(const Node& leaf, const Span& span, Revision at = {}) {
  for (std::uint32_t i = span.begin; i < span.end; ++i) {
    if (const Entry entry{leaf.cell(i)}; entry.has_history() && !entry.cell().is_dead_at(at)) {
      __builtin_prefetch(entry.history());
    }
  }
}

// The position where a backward walk over the range starts.
Path seek_behind(const keytree::Tree& tree, const KeyRange& range) {
  switch (range.shape()) {
    case KeyRange::Shape::single:
      return tree.seek(range.begin_key());
    case KeyRange::Shape::bounded:
      return tree.seek(range.end_key());
    case KeyRange::Shape::open:
      break;
  }
  return tree.seek_end();
}

// Visits entry `i` of the leaf if its key exists at `at`. False if the walk ends there.
[[gnu::always_inline]] inline bool look_at(const Node& leaf, std::uint32_t i, KeyReader& keys,
                                           Revision at, KeyIndex::Visitor visitor, Effort* effort) {
  if (auto found = seen_at(Entry{leaf.cell(i)}, at)) {
    found->key = keys.key(i);
    if (visitor(*found) == KeyIndex::Visit::stop) return false;
  }
  if (effort == nullptr) return true;
  effort->spend(1);
  return !effort->is_spent();
}

}  // namespace

std::optional<Found> KeyIndex::find_at(std::string_view key, Revision at) const {
  const Path path = state_->tree.seek(key);
  if (!path.is_exact()) return std::nullopt;
  auto found = seen_at(path.entry(), state_->is_newest(at) ? state_->last_main : at);
  if (found) found->key = key;
  return found;
}

std::optional<Found> KeyIndex::find_row(std::string_view key, RowNumber row) const {
  state_->thread_checker.check();
  const Path path = state_->tree.seek(key);
  if (!path.is_exact()) return std::nullopt;
  const Entry entry = path.entry();
  std::optional<Found> found;
  if (!entry.has_history()) {
    if (entry.row() == row) found = only_put(entry);
  } else if (const Change* const change = entry.history()->find(row)) {
    found = found_in(*entry.history(), *change);
  }
  if (found) found->key = key;
  return found;
}

KeyIndex::Last KeyIndex::visit(const KeyRange& range, Revision at, Visitor visitor,
                               Effort* effort) const {
  if (state_->is_newest(at)) at = state_->last_main;
  Path path = state_->tree.seek(range.begin_key());
  if (path.levels() == 0) return {};
  KeyReader keys;
  do {
    const Node& leaf = path.leaf();
    const Span span = span_of(leaf, range);
    keys.enter(leaf);
    prefetch_histories(leaf, span, at);
    for (std::uint32_t i = span.begin; i < span.end; ++i) {
      if (!look_at(leaf, i, keys, at, visitor, effort)) return std::string{keys.key(i)};
    }
    if (span.end < leaf.count()) return {};
  } while (path.next_leaf(at));
  return {};
}

KeyIndex::Last KeyIndex::visit_back(const KeyRange& range, Revision at, Visitor visitor,
                                    Effort* effort) const {
  if (state_->is_newest(at)) at = state_->last_main;
  Path path = seek_behind(state_->tree, range);
  if (path.levels() == 0) return {};
  KeyReader keys;
  do {
    const Node& leaf = path.leaf();
    const Span span = span_of(leaf, range);
    keys.enter(leaf);
    prefetch_histories(leaf, span, at);
    for (std::uint32_t i = span.end; i > span.begin; --i) {
      if (!look_at(leaf, i - 1, keys, at, visitor, effort)) return std::string{keys.key(i - 1)};
    }
    if (span.begin > 0) return {};
  } while (path.previous_leaf(at));
  return {};
}

void KeyIndex::visit_changes(const KeyRange& range, ChangesVisitor visitor) const {
  state_->thread_checker.check();
  Path path = state_->tree.seek(range.begin_key());
  if (path.levels() == 0) return;
  KeyReader keys;
  do {
    const Node& leaf = path.leaf();
    const Span span = span_of(leaf, range);
    keys.enter(leaf);
    prefetch_histories(leaf, span);
    for (std::uint32_t i = span.begin; i < span.end; ++i) {
      if (visitor(keys.key(i), KeyChanges{Entry{leaf.cell(i)}}) == Visit::stop) return;
    }
    if (span.end < leaf.count()) return;
  } while (path.next_leaf());
}

std::int64_t KeyIndex::count(const KeyRange& range) const {
  const keytree::Tree& tree = state_->tree;
  const std::uint64_t before = tree.live_before(range.begin_key());
  switch (range.shape()) {
    case KeyRange::Shape::single:
      return find(range.begin_key()) ? 1 : 0;
    case KeyRange::Shape::bounded:
      return static_cast<std::int64_t>(std::max(before, tree.live_before(range.end_key())) -
                                       before);
    case KeyRange::Shape::open:
      break;
  }
  return static_cast<std::int64_t>(tree.live() - before);
}

std::int64_t KeyIndex::count_at(const KeyRange& range, Revision at) const {
  if (state_->is_newest(at)) return count(range);
  std::int64_t n = 0;
  visit(range, at, [&n](const Found&) {
    ++n;
    return Visit::go_on;
  });
  return n;
}

}  // namespace quorate::mvcc
