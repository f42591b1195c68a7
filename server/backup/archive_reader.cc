#include "server/backup/archive_reader.h"

#include <algorithm>
#include <charconv>

#include "common/crc32c.h"

namespace quorate::backup {
namespace {

constexpr std::size_t kSegmentDigits = 8;
constexpr std::size_t kDiskSectorBytes = 512;

// Code::data_loss says that the file is corrupt.
class SegmentReader {
 public:
  SegmentReader(DiskFile& file, std::uint64_t bytes) : file_{&file}, bytes_{bytes} {}
  explicit SegmentReader(std::string_view content) : content_{content}, bytes_{content.size()} {}

  // Calls `take` with each whole block, until it returns false.
  Status blocks(FunctionRef<Result<bool>(const BlockHead&, std::string_view)> take) {
    const auto begun = header();
    if (!begun) return begun.error();
    while (*begun) {
      const auto block = head();
      if (!block) return block.error();
      if (!*block) break;
      const auto bytes = payload(**block);
      if (!bytes) return bytes.error();
      if (!*bytes) break;
      const auto goes_on = take(**block, **bytes);
      if (!goes_on) return goes_on.error();
      if (!*goes_on) break;
    }
    return {};
  }

  // After an error: true if the bad bytes look like a write that a power cut has torn. Their part
  // in some sector is all zeros then.
  [[nodiscard]] bool is_torn() const { return is_torn_; }

  // Each of these returns nothing at the end of the segment.
  Result<std::optional<Index>> header() {
    return next<Index>(kSegmentHeaderBytes, parse_segment_header);
  }
  Result<std::optional<BlockHead>> head() {
    return next<BlockHead>(kBlockHeadBytes, parse_block_head);
  }

  Result<std::optional<std::string_view>> payload(const BlockHead& head) {
    auto bytes = read(head.payload_bytes);
    if (bytes && *bytes && crc32c(0, **bytes) != head.payload_checksum) {
      is_torn_ = has_read_empty_sector();
      return Error{Code::data_loss, "a block does not match its checksum"};
    }
    return bytes;
  }

 private:
  template <class T>
  Result<std::optional<T>> next(std::size_t size, Result<T> (*parse)(std::string_view)) {
    const std::uint64_t begin = offset_;
    const auto bytes = read(size);
    if (!bytes) return bytes.error();
    if (!*bytes) return std::optional<T>{};
    auto parsed = parse(**bytes);
    if (parsed) return std::optional{std::move(*parsed)};
    is_torn_ = has_read_empty_sector();
    const auto is_end = has_only_zeros_from(begin);
    if (!is_end) return is_end.error();
    if (*is_end) return std::optional<T>{};
    return parsed.error();
  }

  // Numbers have zeros too, so a part of a few bytes says nothing.
  [[nodiscard]] bool has_read_empty_sector() const {
    for (std::string_view rest = buffer_; !rest.empty();) {
      const auto part =
          rest.substr(0, kDiskSectorBytes - (offset_ - rest.size()) % kDiskSectorBytes);
      if (part.size() >= 8 && part.find_first_not_of('\0') == std::string::npos) return true;
      rest.remove_prefix(part.size());
    }
    return false;
  }

  // After a power cut, a file may be longer than the data that reached the disk.
  Result<bool> has_only_zeros_from(std::uint64_t offset) {
    constexpr std::uint64_t kChunkBytes = 64 << 10;
    for (offset_ = offset; offset_ < bytes_;) {
      const auto chunk = read(std::min(kChunkBytes, bytes_ - offset_));
      if (!chunk) return chunk.error();
      if (!*chunk || (*chunk)->find_first_not_of('\0') != std::string::npos) return false;
    }
    return true;
  }

  Result<std::optional<std::string_view>> read(std::uint64_t size) {
    if (size > bytes_ - offset_) return std::optional<std::string_view>{};
    if (file_ == nullptr) {
      offset_ += size;
      return std::optional{content_.substr(offset_ - size, size)};
    }
    buffer_.resize(size);
    const auto got = file_->read(offset_, buffer_);
    if (!got) return got.error();
    if (*got < size) return std::optional<std::string_view>{};
    offset_ += size;
    return std::optional<std::string_view>{buffer_};
  }

  DiskFile* file_ = nullptr;
  std::string_view content_;  // without a file; it outlives this reader
  std::uint64_t bytes_;
  std::uint64_t offset_ = 0;
  std::string buffer_;
  bool is_torn_ = false;
};

Error in_segment(const Segment& segment, const Error& error) {
  if (error.code != Code::data_loss && error.code != Code::unimplemented) return error;
  const std::string name =
      segment.source ? segment.source->name_of(segment) : segment.path.string();
  return {error.code, name + " cannot be read: " + error.message};
}

Status read_beginning(Disk& disk, Segment& segment) {
  const auto file = disk.open(segment.path, Disk::Access::read);
  if (!file) return file.error();
  SegmentReader reader{**file, segment.bytes};
  const auto header = reader.header();
  if (!header) return header.error();
  if (!*header) return {};
  const auto head = reader.head();
  if (!head) return head.error();
  if (*head) {
    segment.after = (*head)->after;
    segment.first_time = (*head)->end.time;
  }
  segment.whole_since = **header;
  return {};
}

class Walk {
 public:
  Walk(Disk& disk, const Point& from, TakeBlock take)
      : disk_{disk}, take_{take}, end_{from, {}, {}} {}

  // Corruption does not count as a gap if a later segment has the same entries.
  Status read(std::span<const Segment> upcoming) {
    const Status status = read_blocks(
        disk_, upcoming, [this](const BlockHead& head, std::string_view payload) -> Result<bool> {
          if (const Status passed = pass(head, payload); !passed) return passed.error();
          return !is_over_;
        });
    if (status || is_over_) return status;
    const Error error = in_segment(upcoming.front(), status.error());
    if (error.code != Code::data_loss) return error;
    if (!end_.gap) end_.gap = Gap{end_.reached.index.next(), error.message};
    return {};
  }

  [[nodiscard]] bool is_over() const { return is_over_; }
  [[nodiscard]] const WalkEnd& end() const { return end_; }

 private:
  Status pass(const BlockHead& head, std::string_view payload) {
    if (head.end.index < end_.reached.index) return {};
    if (head.after > end_.reached.index) {
      end_.gap = end_.gap ? Gap{head.end.index, end_.gap->why}
                          : missing_entries(end_.reached.index, head.after, head.end.index);
      is_over_ = true;
      return {};
    }
    // The block that ends at a snapshot is older than the snapshot, and adds nothing. Further on,
    // an earlier time in a block without entries shows that the clock was set back.
    const bool is_older = head.end.index == end_.reached.index && head.end.time < end_.reached.time;
    if (is_older && (!has_taken_ || head.after < head.end.index)) return {};
    has_taken_ = true;
    end_.gap.reset();
    const auto goes_on = take_(end_.reached, head, payload);
    is_over_ = !goes_on || !*goes_on;
    if (!goes_on) return goes_on.error();
    if (*goes_on) {
      end_.reached = head.end;
    } else {
      end_.refused = head.end.time;
    }
    return {};
  }

  Disk& disk_;
  TakeBlock take_;  // the walk ends before walk_archive returns
  WalkEnd end_;
  bool has_taken_ = false;
  bool is_over_ = false;
};

}  // namespace

Gap missing_entries(Index reached, Index after, Index last) {
  return {last, "the archive lacks Raft log entries " + std::to_string(reached.next().value()) +
                    " to " + std::to_string(after.value())};
}

std::optional<std::uint64_t> segment_number(std::string_view name) {
  if (!name.ends_with(kSegmentEnding)) return std::nullopt;
  const char* const end = name.data() + name.size() - kSegmentEnding.size();
  std::uint64_t number = 0;
  const auto parsed = std::from_chars(name.data(), end, number);
  if (parsed.ec != std::errc{} || parsed.ptr != end) return std::nullopt;
  return number;
}

std::filesystem::path segment_path(const std::filesystem::path& archive, std::uint64_t number) {
  std::string name = std::to_string(number);
  name.insert(0, kSegmentDigits - std::min(kSegmentDigits, name.size()), '0');
  return archive / (name + std::string{kSegmentEnding});
}

Result<std::vector<Segment>> name_segments(Disk& disk, const std::filesystem::path& archive) {
  std::vector<Segment> segments;
  const auto items = disk.list(archive);
  if (!items && items.error().code == Code::not_found) return segments;
  if (!items) return items.error();
  for (const DirItem& item : *items) {
    const auto number = segment_number(item.name);
    if (!number) continue;
    Segment segment{archive / item.name, *number, item.bytes};
    if (!item.is_file) {  // a link
      std::error_code error;
      segment.bytes = std::filesystem::file_size(segment.path, error);
      if (error) return Error{Code::unavailable, segment.path.string() + ": " + error.message()};
    }
    segments.push_back(std::move(segment));
  }
  std::ranges::sort(segments, {}, &Segment::number);
  return segments;
}

// A walk that reaches a corrupt segment reports the corruption.
Status look_into(Disk& disk, Segment& segment) {
  const Status read = read_beginning(disk, segment);
  if (read || read.error().code == Code::data_loss) return {};
  return in_segment(segment, read.error());
}

Result<std::vector<Segment>> list_segments(Disk& disk, const std::filesystem::path& archive) {
  auto named = name_segments(disk, archive);
  if (!named) return named;
  std::vector<Segment> segments;
  for (Segment& segment : *named) {
    const Status read = look_into(disk, segment);
    if (!read && read.error().code != Code::not_found) return read.error();
    if (read) segments.push_back(std::move(segment));
  }
  return segments;
}

Result<SegmentEnd> read_segment(Disk& disk, const Segment& segment) {
  const auto file = disk.open(segment.path, Disk::Access::read);
  if (!file) return file.error();
  SegmentReader reader{**file, segment.bytes};
  SegmentEnd end;
  const Status read =
      reader.blocks([&](const BlockHead& head, std::string_view payload) -> Result<bool> {
        end.last = head.end.index;
        end.start = parse_start(payload);
        if (timing_of(payload) == Timing::exact) end.exact_time = head.end.time;
        if (has_changes(payload)) end.last_change = head.end;
        return true;
      });
  if (read) return end;
  if (read.error().code != Code::data_loss) return in_segment(segment, read.error());
  if (!reader.is_torn()) end.corruption = read.error().message;
  return end;
}

Status read_blocks(Disk& disk, std::span<const Segment> upcoming,
                   FunctionRef<Result<bool>(const BlockHead&, std::string_view)> take) {
  const Segment& segment = upcoming.front();
  if (segment.source) {
    const auto content = segment.source->read(upcoming);
    if (!content) return content.error();
    return SegmentReader{*content}.blocks(take);
  }
  const auto file = disk.open(segment.path, Disk::Access::read);
  if (!file) return file.error();
  return SegmentReader{**file, segment.bytes}.blocks(take);
}

Result<WalkEnd> walk_archive(Disk& disk, const std::vector<Segment>& segments, const Point& from,
                             TakeBlock take) {
  // An idle member begins several segments at the same index. Start with the first of these,
  // because each one records times at which that state was current.
  std::size_t first = 0;
  for (std::size_t at = 0; at < segments.size(); ++at) {
    const std::optional<Index>& after = segments[at].after;
    if (after && *after <= from.index && after != segments[first].after) first = at;
  }
  Walk walk{disk, from, take};
  for (std::size_t at = first; at < segments.size() && !walk.is_over(); ++at) {
    if (const Status read = walk.read(std::span{segments}.subspan(at)); !read) return read.error();
  }
  return walk.end();
}

}  // namespace quorate::backup
