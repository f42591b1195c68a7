#include "server/replica/space/recent_puts.h"

#include <algorithm>

namespace quorate::replica {

void RecentPuts::note(Revision newest, Bytes added, std::int64_t disk_limit_bytes) {
  constexpr std::size_t kNotesMax = 2048;  // thin() leaves less than 1,500
  // The puts before the first note do not count. They come from the WAL, and precede `newest`.
  if (notes_.empty()) return notes_.push_back({newest, {}, disk_limit_bytes});
  Note& last = notes_.back();
  if (added.in_file == 0) {
    last.revision = newest;
    last.disk_limit_bytes = std::max(last.disk_limit_bytes, disk_limit_bytes);
    return;
  }
  const Bytes total{last.total.in_file + added.in_file, last.total.in_memory + added.in_memory};
  notes_.push_back({newest, total, disk_limit_bytes});
  if (notes_.size() > kNotesMax) thin();
}

// The notes may lie an eighth of their age apart. A missing note only keeps more history.
void RecentPuts::thin() {
  const Bytes now = notes_.back().total;
  std::vector<Note> kept{notes_.back()};
  for (std::size_t i = notes_.size() - 2; i > 0; --i) {
    Note& older = notes_[i - 1];
    const Bytes newer = kept.back().total;
    if (newer.in_file - older.total.in_file > (now.in_file - newer.in_file) / 8 ||
        newer.in_memory - older.total.in_memory > (now.in_memory - newer.in_memory) / 8) {
      kept.push_back(notes_[i]);
    } else {
      older.disk_limit_bytes = std::max(older.disk_limit_bytes, notes_[i].disk_limit_bytes);
    }
  }
  kept.push_back(notes_.front());
  notes_.assign(kept.rbegin(), kept.rend());
}

StoreUse RecentPuts::guard(StoreUse use) const {
  const std::int64_t present_limit = use.disk.limit_bytes;
  const bool is_disk_pressing = use.is_pressing(Limit::disk);
  use.quota = guard(use.quota, Limit::quota);
  use.memory = guard(use.memory, Limit::memory);
  use.disk = guard(use.disk, Limit::disk);
  if (is_disk_pressing) use.disk.limit_bytes = present_limit;
  return use;
}

LimitUse RecentPuts::guard(LimitUse use, Limit limit) const {
  const auto bytes = limit == Limit::memory ? &Bytes::in_memory : &Bytes::in_file;
  use.cut_max = Revision{};
  for (auto note = notes_.rbegin(); note != notes_.rend(); ++note) {
    if (limit == Limit::disk) use.limit_bytes = std::max(use.limit_bytes, note->disk_limit_bytes);
    const std::int64_t later_bytes = notes_.back().total.*bytes - note->total.*bytes;
    if (later_bytes == 0 || 2 * later_bytes < use.free_bytes()) continue;
    use.cut_max = note->revision;
    break;
  }
  return use;
}

}  // namespace quorate::replica
