// Reads old entries of an open WAL, for followers that catch up.
#pragma once

#include <cstdint>
#include <deque>
#include <filesystem>
#include <list>
#include <vector>

#include "server/wal/segment_reader.h"

namespace quorate::wal {

// Thread: one thread, which need not be the writer's. If the writer recycles a segment meanwhile,
// the read fails.
class EntryReader {
 public:
  // The disk must outlive this reader.
  EntryReader(Disk& disk, std::filesystem::path dir) : disk_{disk}, dir_{std::move(dir)} {}

  // Returns at least one entry. No segment before `sequence` holds the first one.
  [[nodiscard]] Result<std::vector<raft::Entry>> read(const raft::Fetch& fetch,
                                                      std::uint32_t sequence);
  // Call about once a second. Closes the files that nobody reads any more.
  void tick();

 private:
  // Each follower continues where its last read ended.
  struct Cursor {
    std::uint32_t sequence = 0;
    SegmentReader segment;
    Index next{};
    std::deque<raft::Entry> ahead{};  // the rest of the last group
    int idle_ticks = 0;
  };

  [[nodiscard]] Result<SegmentReader> open(std::uint32_t sequence) const;
  [[nodiscard]] Result<std::vector<raft::Entry>> read(Cursor cursor, const raft::Fetch& fetch);
  [[nodiscard]] Status read_ahead(Cursor& cursor) const;

  Disk& disk_;
  std::filesystem::path dir_;
  std::list<Cursor> cursors_;  // the most recent first
};

}  // namespace quorate::wal
