// Reads the archive of one history (archive_format.h). A server may append to it meanwhile.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "server/backup/archive_format.h"
#include "server/wal/disk.h"

namespace quorate::backup {

struct Segment {
  std::filesystem::path path;
  std::uint64_t number = 0;
  std::uint64_t bytes = 0;
  // Nothing if the segment has no readable beginning.
  std::optional<Index> after{};
  Index whole_since{};
};

[[nodiscard]] std::filesystem::path segment_path(const std::filesystem::path& archive,
                                                 std::uint64_t number);
// The oldest segment comes first. A missing folder has none.
[[nodiscard]] Result<std::vector<Segment>> list_segments(wal::Disk& disk,
                                                         const std::filesystem::path& archive);

// The archive has changes that cannot be reached, because earlier ones are missing or damaged.
struct Gap {
  Index beyond;     // an entry behind the gap
  std::string why;  // a clause
};

struct WalkEnd {
  Point reached;                       // by the blocks that were taken
  std::optional<Clock::Wall> refused;  // the time of the block that was not taken
  std::optional<Gap> gap;
};

// Gets a block and the point before it. False ends the walk without that block.
using TakeBlock =
    FunctionRef<Result<bool>(const Point& before, const BlockHead& head, std::string_view payload)>;

// Passes on each block that continues the state at `from`, until the archive ends or has a gap. An
// incomplete block at the end of a segment is the trace of a crash, and no gap.
[[nodiscard]] Result<WalkEnd> walk_archive(wal::Disk& disk, const std::vector<Segment>& segments,
                                           const Point& from, TakeBlock take);

}  // namespace quorate::backup
