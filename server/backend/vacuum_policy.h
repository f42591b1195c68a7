// Decides when and how the backend returns free pages to the file system.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>

#include "server/backend_port/backend_port.h"

namespace quorate::backend {

[[nodiscard]] std::int64_t unused_bytes(const replica::BackendSize& size);

// True if a copy of the live data takes less time than an incremental vacuum of `surplus_bytes`.
[[nodiscard]] bool is_copy_faster(const replica::BackendSize& size, std::int64_t surplus_bytes);
// The same, but the bytes written count too, and far more than the time. `moved_bytes` is the live
// data that the incremental vacuum would have to move.
[[nodiscard]] bool is_copy_cheaper(const replica::BackendSize& size, std::int64_t surplus_bytes,
                                   std::int64_t moved_bytes);
// True if the disk can spare the space for that copy, which has `copied_bytes` so far.
[[nodiscard]] bool has_space_for_copy(const replica::BackendSize& size,
                                      std::uint64_t free_disk_bytes, std::int64_t copied_bytes);
// True if the copy fits at all, beside some megabytes for the writes that go on. That is enough for
// a repack, which has no other way.
[[nodiscard]] bool has_space_for_repack(const replica::BackendSize& size,
                                        std::uint64_t free_disk_bytes, std::int64_t copied_bytes);
// True if the gaps should be closed now, because the disk will soon have no space for the copy.
// It stays true if that has happened already, so that `status` names the obstacle.
[[nodiscard]] bool is_repack_due_for_disk(const replica::BackendSize& size,
                                          std::uint64_t free_disk_bytes);

// A vacuum writes live pages once more, which is wasted if the file soon grows back. A
// cycle lasts from one compaction to the next. The file keeps as much free space as the last cycles
// have filled. That is their growth, not what their compactions freed: a large delete frees much,
// but shows no need.
//
// Pure: the caller passes the time. Nothing is stored, so each start learns the cycles anew.
class VacuumPolicy {
 public:
  using Time = std::chrono::steady_clock::time_point;
  struct Facts {
    Time now;
    bool is_idle = false;  // no batches are arriving
    replica::BackendSize size;
    std::uint64_t free_disk_bytes = 0;
    bool is_compacting = false;
  };

  // A negative quota means no limit.
  VacuumPolicy(Time now, std::int64_t quota_bytes) : quota_bytes_{quota_bytes}, begun_{now} {}

  // Call after each transaction of batches.
  void note_write(const replica::BackendSize& size);
  // Call before a compaction deletes its first row.
  void note_compaction(Time now);
  // Call after each transaction of a compaction. Batches in between still count as growth.
  void note_drop(const replica::BackendSize& size) { used_bytes_ = size.used_bytes; }

  // Call regularly. If a vacuum is due, returns the free space that it should leave in the file.
  [[nodiscard]] std::optional<std::int64_t> decide(const Facts& facts);
  // True if a repack is due for the quota. Far below the quota, gaps cost little.
  [[nodiscard]] bool wants_repack(const replica::BackendSize& size) const;

 private:
  struct Cycle {
    Time::duration length;
    std::int64_t growth_bytes;
  };

  [[nodiscard]] std::int64_t needed_bytes(const Facts& facts) const;
  [[nodiscard]] std::int64_t affordable_bytes(const Facts& facts) const;
  [[nodiscard]] bool stays_fragmented(Time now) const;

  std::int64_t quota_bytes_;
  std::int64_t used_bytes_ = 0;  // after the last transaction
  std::deque<Cycle> cycles_;     // the last whole ones, oldest first
  std::optional<Time> fragmented_since_;

  // The current cycle. The first begins at the start, so it is not whole.
  Time begun_;
  bool is_whole_ = false;
  std::int64_t growth_bytes_ = 0;
};

}  // namespace quorate::backend
