#include "server/replica/space/size_compaction.h"

#include <algorithm>
#include <bit>
#include <cstdlib>

#include "common/compaction_rule.h"
#include "common/ensure.h"
#include "common/repack_rule.h"

namespace quorate::replica {
namespace {

// A sample can miss rare large values, but hardly so many that the history is this many times its
// estimate: the sample's rows together are about as large as the largest value.
constexpr std::int64_t kSampleErrorMax = 4;
constexpr std::int64_t kHistoryShare = 8;

std::int64_t disk_floor(const StoreUse& store, std::int64_t live_bytes) {
  return std::min((store.file_system_bytes - live_bytes) / kHistoryShare,
                  store.thresholds.disk_floor_bytes_max);
}

// 1 or more if the store is nearly full. A disk that is mostly taken by others limits no history.
double fullness(const StoreUse& store, Limit limit) {
  const LimitUse& use = store.of(limit);
  if (limit == Limit::disk && use.limit_bytes < disk_floor(store, 0)) return 0;
  const double share = limit == Limit::quota ? kFullShare : kFullDiskShare;
  return static_cast<double>(use.used_bytes + use.wanted_bytes) /
         (share * static_cast<double>(std::max<std::int64_t>(use.limit_bytes, 1)));
}

// The most that the quota may have free once the whole history is dropped, and the file repacked.
// The figure errs on the high side, because NOSPACE depends on it. If it was too high, the
// measurement after the compaction corrects it.
std::int64_t quota_capacity(const StoreUse& store, const MeasuredHistory& history) {
  const LimitUse& use = store.quota;
  std::int64_t freed = history.in_file.bytes() * (history.is_sampled ? kSampleErrorMax : 1);
  if (freed > 0 && is_repack_worthwhile(use.used_bytes - freed, store.gap_bytes + freed)) {
    freed += store.gap_bytes;
  }
  return use.limit_bytes - std::max<std::int64_t>(use.used_bytes - freed, 0);
}

// False if live data, or another program's files, cause the shortage.
bool can_relieve(const StoreUse& store, Limit limit, const MeasuredHistory& history) {
  const LimitUse& use = store.of(limit);
  if (limit == Limit::quota) return use.wanted_bytes < quota_capacity(store, history);
  // No write is refused for memory. So the history must stay bounded beside any number of keys.
  if (limit == Limit::memory) return history.in_memory.bytes() >= use.limit_bytes / kHistoryShare;
  const std::int64_t live = use.used_bytes - history.in_file.bytes();
  return std::min(history.in_file.bytes(), use.limit_bytes - live) >= disk_floor(store, live);
}

// The revision at which this limit wants a compaction. It may be the one after the newest.
std::optional<Revision> cut_for(const StoreUse& store, Limit limit,
                                const MeasuredHistory& measured) {
  const HistorySizes& history = limit == Limit::memory ? measured.in_memory : measured.in_file;
  const std::int64_t free = store.of(limit).free_bytes();
  if (!store.is_nearly_full(limit) || history.bytes() < std::max<std::int64_t>(free, 1)) return {};
  if (!can_relieve(store, limit, measured)) return {};

  const std::int64_t missing = limit == Limit::memory ? store.memory.limit_bytes / 16 : 1 - free;
  const auto least = std::clamp<std::int64_t>(std::max(free / 2, missing), 1, history.bytes());
  const Revision cut = history.cut_for(std::max(history.bytes() / 2, least));
  if (const Revision cut_max = store.of(limit).cut_max; cut > cut_max) {
    if (history.cut_for(least) <= cut_max) return cut_max;
    if (!store.is_pressing(limit)) return {};
  }
  // The newest revision's tombstones must stay, and keep their keys in memory. The values can go.
  const bool frees_values = limit != Limit::memory && measured.compacted < history.newest();
  return frees_values ? std::min(cut, history.newest()) : cut;
}

}  // namespace

const char* limit_name(Limit limit) {
  if (limit == Limit::quota) return "quota";
  return limit == Limit::memory ? "memory" : "disk";
}

const LimitUse& StoreUse::of(Limit limit) const {
  if (limit == Limit::quota) return quota;
  return limit == Limit::memory ? memory : disk;
}

bool StoreUse::is_nearly_full(Limit limit) const {
  return fullness(*this, limit) >= 1;
}

// Other members' writes do not wait for this member's disk. So the disk needs a margin.
bool StoreUse::is_pressing(Limit limit) const {
  if (limit == Limit::quota) return quota.wanted_bytes > 0;
  if (limit == Limit::memory) return memory.free_bytes() <= 0;
  return disk.free_bytes() <= disk.limit_bytes / 32 + 2 * thresholds.put_bytes_min;
}

bool StoreUse::can_make_disk_space(bool is_history_spent) const {
  return disk.free_bytes() >= 0 || (is_nearly_full(Limit::disk) && !is_history_spent);
}

// An almost empty store tells nothing about its keys, so it counts as one with a large value.
Limit StoreUse::tightest() const {
  constexpr std::int64_t kAssumedBytes = 1 << 20;
  StoreUse grown = *this;
  grown.quota.used_bytes += kAssumedBytes;
  grown.disk.used_bytes += kAssumedBytes;
  return std::ranges::max(kAllLimits, {}, [&](Limit limit) { return fullness(grown, limit); });
}

bool StoreUse::has_moved_since(const StoreUse& measured) const {
  return std::ranges::any_of(kAllLimits, [&](Limit limit) {
    const std::int64_t free = of(limit).free_bytes();
    const std::int64_t step = std::max(free / 16, of(limit).used_bytes / 128);
    return is_nearly_full(limit) && std::abs(free - measured.of(limit).free_bytes()) > step;
  });
}

// The groups widen with their age. Groups of one width could not split a burst of large values that
// follows a million small revisions.
void HistorySizes::add(Revision dropped_at, std::int64_t bytes) {
  const std::int64_t end = newest_.next().value();
  ENSURE(dropped_at.value() <= end);
  const auto age = static_cast<std::uint64_t>(end - dropped_at.value());
  const std::uint64_t width = std::max<std::uint64_t>(std::bit_floor(age) / 16, 1);
  freed_[Revision{end - static_cast<std::int64_t>(age / width * width)}] += bytes;
  bytes_ += bytes;
}

Revision HistorySizes::cut_for(std::int64_t bytes) const {
  ENSURE(0 < bytes && bytes <= bytes_);
  auto group = freed_.begin();
  for (; group->second < bytes; ++group) bytes -= group->second;
  return group->first;
}

SizeDecision decide_by_size(const StoreUse& use, const MeasuredHistory& history) {
  SizeDecision decision{.capacity_bytes = quota_capacity(use, history)};
  if (use.is_nearly_full(Limit::quota)) {
    decision.live_bytes = use.quota.used_bytes - use.gap_bytes - history.in_file.bytes();
  }
  for (const Limit limit : kAllLimits) {
    const std::optional<Revision> at = cut_for(use, limit, history);
    if (at > history.in_file.newest()) {
      decision.admits_one |= limit == Limit::quota && use.is_pressing(limit);
    } else if (at > decision.compact_at) {
      decision.compact_at = at;
      decision.limit = limit;
    }
  }
  decision.is_history_spent = use.is_pressing(Limit::disk) && !decision.compact_at;
  return decision;
}

}  // namespace quorate::replica
