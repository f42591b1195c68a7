// The writing half of an open WAL: groups, segments and their recycling.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "common/clock.h"
#include "server/wal/group_builder.h"
#include "server/wal/segment_preallocator.h"
#include "server/wal/wal.h"
#include "server/wal/witness.h"

namespace quorate::wal {

// Thread: the wal thread; before the WAL is open, the thread that opens it. After an error from
// write() or recycle_oldest(), the disk's content is unknown, and the writer must not be used
// again.
//
// A full disk may refuse to sync the directory. Until sync_directory() succeeds, no segment begins
// or is recycled, and a segment whose name may not be durable takes no writes.
class Writer {
 public:
  // A segment of the WAL, and the last entry of the segments before it.
  struct Segment {
    std::uint32_t sequence = 0;
    std::uint64_t bytes = 0;
    Index last_before;
  };
  // The state found when the WAL was opened. A new WAL has no segments.
  struct Start {
    Identity identity;
    LogEnd end;
    Index start_index;             // nothing up to here is ever rewritten
    std::deque<Segment> segments;  // oldest first
    std::vector<PreallocatedFile> preallocator;
    Witness witness;
    // The position at which the newest segment continues.
    std::unique_ptr<DiskFile> file;
    std::uint64_t offset = 0;
    std::uint32_t chain = 0;
    std::string page;  // its sectors from the beginning of the page to `offset`
  };

  Writer(Disk& disk, const Clock& clock, const Options& options, Start start);

  // Begins a new segment, durably. A new WAL needs this call first.
  Status begin_segment();
  using Batches = std::span<const raft::Persist* const>;
  // True if the newest segment has space for the batches as one group.
  [[nodiscard]] bool has_capacity(Batches batches) const;
  // Begins the next segment if the newest has no space for the batches.
  // Code::resource_exhausted: the disk is full, and the caller may try again.
  Status make_space(Batches batches);
  // Writes the batches as one group, durable when this returns. Requires: make_space(batches).
  Result<WriteStats> write(Batches batches);
  // From now on, segments without entries after `index` may be recycled.
  void release(Index index);
  // Released segments with entries after this index stay on the disk. Nothing: none does.
  void keep_after(std::optional<Index> index) { kept_after_ = index; }
  // No earlier segment holds this entry.
  [[nodiscard]] std::uint32_t first_segment_with(Index index) const;
  [[nodiscard]] bool has_useless_segment() const;
  // Recycles or keeps the oldest segment, durably, so that a crash never leaves a gap between
  // segments. A full disk cancels keep_after() instead. Requires: has_useless_segment().
  Status recycle_oldest();

  // See Wal::seal(). After Code::resource_exhausted from these two, the WAL can go on.
  Result<Index> seal();
  // Writes the witness again if it is in a sealed segment, and then makes those segments useless.
  // Requires: the backend durably holds the entries that the WAL loses by that.
  Status release_sealed();
  // Fails while a sealed segment may be on the disk.
  [[nodiscard]] Status check_erased() const;

  // Repeats a sync that a full disk has refused, if there is one.
  Status sync_directory();

  // Call about once a second.
  void tick() { growth_ticks_ -= growth_ticks_ > 0 ? 1 : 0; }

  // See Wal::limit_segments().
  void limit_segments(std::uint64_t bytes_max) { limit_bytes_ = bytes_max; }
  // True if the newest segment or a preallocated file is much larger than that limit. Call shrink()
  // then.
  [[nodiscard]] bool exceeds_limit() const;
  // True if the WAL takes much more space than a quiet WAL needs.
  [[nodiscard]] bool has_space_to_give() const;
  // Begins a small segment and removes large preallocated files, durably. The earlier large
  // segments are removed once they are released.
  Status shrink();

  // The next segment will soon be needed, and there is no preallocated file for it.
  [[nodiscard]] bool wants_preallocation() const;
  // Writes one slice of a preallocated file. An error is harmless: wants_preallocation() is then
  // false until the next segment begins.
  Status preallocate();

  [[nodiscard]] std::uint64_t disk_bytes() const;

 private:
  // If it fails for a full disk, the segments stay as they are.
  Status begin_segment(std::uint64_t bytes);
  Status begin_segment_for(Batches batches);
  // Like begin_segment(), but any failure to prepare the file counts as a full disk.
  Status begin_small_segment();
  // Syncs the directory if `changed` has succeeded. On a full disk, the sync stays due.
  Status sync_after(const Status& changed);
  [[nodiscard]] std::uint64_t largest_segment_bytes() const;
  [[nodiscard]] std::uint64_t first_segment_bytes() const;
  [[nodiscard]] std::uint64_t quiet_segment_bytes() const;
  [[nodiscard]] std::uint64_t next_segment_bytes() const;
  [[nodiscard]] bool is_half_full() const { return 2 * offset_ > segments_.back().bytes; }
  [[nodiscard]] bool has_file_above(std::uint64_t bytes) const;
  void follow(const raft::Persist& batch);
  [[nodiscard]] bool is_wanted(Index last) const { return kept_after_ && last > *kept_after_; }

  Disk& disk_;
  const Clock& clock_;
  Options options_;
  std::optional<std::uint64_t> limit_bytes_;
  Identity identity_;
  LogEnd end_;  // after everything written
  Index released_;
  Index floor_;  // nothing up to here is ever rewritten: it was released, or is in the snapshot
  std::deque<Segment> segments_;
  Witness witness_;
  struct Sealed {
    std::uint32_t sequence = 0;  // of the newest sealed segment
    Index last;                  // the WAL's last entry at that time
  } sealed_;
  std::optional<Index> kept_after_;
  struct Kept {
    Segment segment;
    Index last;
  };
  std::deque<Kept> kept_;  // the oldest first
  SegmentPreallocator preallocator_;
  std::unique_ptr<DiskFile> file_;  // the newest segment's
  std::uint64_t offset_;            // where its next group begins
  std::uint32_t chain_;
  std::string page_;
  GroupBuilder builder_;
  std::uint32_t preallocation_failed_in_ = 0;  // segment
  // The next segment is twice as large if the newest becomes half full within this many ticks.
  int growth_ticks_ = 0;
  bool is_growing_ = false;
  bool is_sync_due_ = false;       // of the directory
  bool is_newest_durable_ = true;  // the name of the newest segment
};

}  // namespace quorate::wal
