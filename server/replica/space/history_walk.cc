#include "server/replica/space/history_walk.h"

#include <algorithm>
#include <bit>
#include <numeric>
#include <utility>

#include "common/page_fill.h"
#include "server/mvcc/key_changes.h"
#include "server/mvcc/keytree/node.h"
#include "server/mvcc/times/time_span.h"

namespace quorate::replica {
namespace {

constexpr std::int64_t kChangesPerSlice = 8000;

// A deleted key leaves the index with its last row. That frees the header of its history, its cell,
// and the part of the key that its neighbours do not share. A long key shares nothing.
std::size_t entry_bytes(std::string_view key, std::string_view neighbour) {
  using namespace mvcc::keytree;
  if (key.size() > kPackedKeyMax) neighbour = {};
  const auto own = static_cast<std::size_t>(key.end() - std::ranges::mismatch(key, neighbour).in1);
  return Blocks::cost_of(sizeof(History)) + Node::block_bytes(1, 0, own);
}

}  // namespace

bool HistoryWalk::advance(const mvcc::KeyIndex& index) {
  using Visit = mvcc::KeyIndex::Visit;
  work_left_ = kChangesPerSlice;
  const std::string from = std::exchange(next_key_, std::nullopt).value();
  const auto keys = mvcc::KeyRange::from(from);
  index.visit_changes(keys, [&](std::string_view key, const mvcc::KeyChanges& changes) {
    add_key(key, changes);
    previous_key_ = key;
    work_left_ -= std::ssize(key) / 256;
    if (work_left_ > 0) return Visit::go_on;
    next_key_ = seen_of_key_ ? std::string{key} : std::string{key} + '\0';
    return Visit::stop;
  });
  thin_sample();
  return !next_key_;
}

// A put is obsolete from the key's next change on. A compaction at a tombstone's own revision keeps
// the tombstone.
void HistoryWalk::add_key(std::string_view key, const mvcc::KeyChanges& changes) {
  std::optional<Revision> next_change = std::exchange(seen_of_key_, std::nullopt);
  const Revision from = next_change ? next_change->prev() : newest_;
  --work_left_;
  changes.for_newest(from, compacted_, [&](const mvcc::KeyChanges::Change& change) {
    if (work_left_ <= 0 && next_change && change.main() != *next_change) {
      seen_of_key_ = next_change;
      return false;
    }
    const std::optional<Revision> later = std::exchange(next_change, change.main());
    if (!later && !change.is_tombstone()) return true;
    --work_left_;
    if (!is_in_sample(change.row())) return true;
    Revision dropped_at = later.value_or(newest_.next());
    if (change.is_tombstone()) dropped_at = std::min(dropped_at, change.main().next());
    const std::size_t index_bytes = sizeof change + (later ? 0 : entry_bytes(key, previous_key_));
    sample_.push_back({change.row(), dropped_at, static_cast<std::uint32_t>(key.size()),
                       static_cast<std::uint32_t>(index_bytes), !change.is_tombstone()});
    return true;
  });
}

// Fibonacci hashing (Knuth, The Art of Computer Programming, section 6.4) spaces the chosen rows
// almost evenly, so a burst of large values is in the sample. Unlike every nth row, the choice does
// not fall into step with a client that repeats the same few writes.
bool HistoryWalk::is_in_sample(RowNumber row) const {
  constexpr std::uint64_t kGoldenRatio = 0x9E37'79B9'7F4A'7C15;
  return std::countl_zero(static_cast<std::uint64_t>(row.value()) * kGoldenRatio) >= halvings_;
}

void HistoryWalk::thin_sample() {
  while (sample_.size() > sample_rows_max_) {
    ++halvings_;
    std::erase_if(sample_, [this](const ObsoleteRow& each) { return !is_in_sample(each.row); });
  }
}

Result<MeasuredHistory> HistoryWalk::measure(const ReadValueSizes& read, std::int64_t time_bytes) {
  std::ranges::sort(sample_, {}, &ObsoleteRow::row);
  std::vector<RowNumber> puts;
  for (const ObsoleteRow& each : sample_) {
    if (each.has_value) puts.push_back(each.row);
  }
  const auto value_sizes = read(puts);
  if (!value_sizes) return value_sizes.error();

  MeasuredHistory history{HistorySizes{newest_}, HistorySizes{newest_}, halvings_ > 0, compacted_};
  if (sample_.empty()) return history;
  const std::int64_t weight = std::int64_t{1} << halvings_;
  // A rare large value that is in the sample by chance must not pass for most of the history.
  const std::uint64_t sample_bytes = std::accumulate(value_sizes->begin(), value_sizes->end(),
                                                     sample_.size() * PageFill::kColumnBytes);
  const std::uint64_t value_bytes_max = history.is_sampled ? sample_bytes / 8 : sample_bytes;
  // A row frees at most one span of the times.
  const std::int64_t time_share =
      std::min(time_bytes / std::ssize(sample_), weight * std::int64_t{sizeof(mvcc::TimeSpan)});
  auto value_size = value_sizes->begin();
  PageFill pages;
  for (const ObsoleteRow& each : sample_) {
    const auto value_bytes =
        std::min<std::uint64_t>(each.has_value ? *value_size++ : 0, value_bytes_max);
    const auto bytes = static_cast<std::int64_t>(pages.add_row(each.key_bytes + value_bytes));
    if (bytes > 0) history.in_file.add(each.dropped_at, weight * bytes);
    history.in_memory.add(each.dropped_at, weight * each.index_bytes + time_share);
  }
  return history;
}

}  // namespace quorate::replica
