// Reads the archive of one history (archive_format.h). A server may append to it meanwhile.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/fs/disk.h"
#include "server/backup/archive_format.h"

namespace quorate::backup {

inline constexpr std::string_view kSegmentEnding = ".changes";

struct Segment;

// Supplies segments that are not files, such as the objects of a bucket.
class SegmentSource {
 public:
  virtual ~SegmentSource() = default;
  // Returns the bytes of the first segment, which are valid until the next call. The caller will
  // probably ask for the other segments next. Code::data_loss: the segment is corrupt or missing.
  virtual Result<std::string_view> read(std::span<const Segment> upcoming) = 0;
  [[nodiscard]] virtual std::string name_of(const Segment& segment) const = 0;
};

struct Segment {
  std::filesystem::path path;
  std::uint64_t number = 0;
  std::uint64_t bytes = 0;
  // The "index before" of the first block. Nothing if the segment has no readable beginning.
  std::optional<Index> after{};
  Index whole_since{};
  // Takes the place of `path`, and is shared by all segments of the archive. `bytes` is then the
  // compressed size.
  std::shared_ptr<SegmentSource> source{};
  Point end{};               // known only with a source
  Clock::Wall first_time{};  // of the first block; known only without a source
};

// Nothing unless this is the name of a segment.
[[nodiscard]] std::optional<std::uint64_t> segment_number(std::string_view name);
[[nodiscard]] std::filesystem::path segment_path(const std::filesystem::path& archive,
                                                 std::uint64_t number);
// The oldest segment comes first. A missing folder has none.
[[nodiscard]] Result<std::vector<Segment>> list_segments(Disk& disk,
                                                         const std::filesystem::path& archive);
// The two halves of list_segments(), for a caller that needs few of many segments. The first opens
// no file. The second sets `after`, `whole_since` and `first_time`, unless the file is corrupt.
[[nodiscard]] Result<std::vector<Segment>> name_segments(Disk& disk,
                                                         const std::filesystem::path& archive);
[[nodiscard]] Status look_into(Disk& disk, Segment& segment);

struct SegmentEnd {
  std::optional<Index> last;  // the end of the last intact block; nothing if there is none
  StartId start;              // that wrote this block
  Clock::Wall exact_time;     // of the last block that has one
  std::string corruption;     // why the rest cannot be read; empty if a crash explains the rest
  std::optional<Point> last_change;  // the end of the last intact block that has changes
};

// Reads and checks all blocks of one segment.
[[nodiscard]] Result<SegmentEnd> read_segment(Disk& disk, const Segment& segment);

// Calls `take` with each block of the first segment, until it returns false. The other segments
// are those that the caller will read next. Code::data_loss: the segment is corrupt.
[[nodiscard]] Status read_blocks(
    Disk& disk, std::span<const Segment> upcoming,
    FunctionRef<Result<bool>(const BlockHead& head, std::string_view payload)> take);

// The archive has changes that cannot be reached, because earlier ones are missing or corrupt.
struct Gap {
  Index beyond;     // the index of an entry after the gap
  std::string why;  // a clause for an error message
};

// The gap between the entry `reached` and a block with the entries behind `after` up to `last`.
[[nodiscard]] Gap missing_entries(Index reached, Index after, Index last);

struct WalkEnd {
  Point reached;                       // the end of the last accepted block
  std::optional<Clock::Wall> refused;  // the time of the block that `take` refused
  std::optional<Gap> gap;
};

// Receives a block and the point before it. Returns false to refuse the block and end the walk.
using TakeBlock =
    FunctionRef<Result<bool>(const Point& before, const BlockHead& head, std::string_view payload)>;

// Calls `take` with each block that continues the state at `from`, until the archive ends or has a
// gap. An incomplete block at the end of a segment comes from a crash, and is not a gap.
[[nodiscard]] Result<WalkEnd> walk_archive(Disk& disk, const std::vector<Segment>& segments,
                                           const Point& from, TakeBlock take);

}  // namespace quorate::backup
