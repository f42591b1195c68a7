#include "server/backup/archive_check.h"

#include <algorithm>

namespace quorate::backup {

Status ArchiveCheck::run(Disk& disk, const std::filesystem::path& archive, Index snapshot) {
  return list_and_check(disk, archive, snapshot, Reads::always);
}

Status ArchiveCheck::run_sparingly(Disk& disk, const std::filesystem::path& archive, Index snapshot,
                                   std::uint64_t newest) {
  if (is_first_) return list_and_check(disk, archive, snapshot, Reads::once);
  auto next = seen_.upper_bound(sampled_);
  if (next == seen_.end()) next = seen_.begin();
  if (next != seen_.end()) sampled_ = next->first;
  std::vector<Segment> segments;
  for (std::uint64_t number = oldest_; number <= std::max(newest, newest_); ++number) {
    Segment segment{segment_path(archive, number), number};
    const auto seen = seen_.find(number);
    std::error_code error;
    segment.bytes = seen != seen_.end() && number != sampled_
                        ? seen->second.bytes
                        : std::filesystem::file_size(segment.path, error);
    if (error) return list_and_check(disk, archive, snapshot, Reads::once);
    segments.push_back(std::move(segment));
  }
  if (check(disk, archive, std::move(segments), snapshot, Reads::once)) return {};
  return list_and_check(disk, archive, snapshot, Reads::once);
}

Status ArchiveCheck::list_and_check(Disk& disk, const std::filesystem::path& archive,
                                    Index snapshot, Reads reads) {
  auto segments = name_segments(disk, archive);
  if (!segments) return segments.error();
  return check(disk, archive, std::move(*segments), snapshot, reads);
}

Status ArchiveCheck::check(Disk& disk, const std::filesystem::path& archive,
                           std::vector<Segment> segments, Index snapshot, Reads reads) {
  std::map<std::uint64_t, Seen> seen;
  std::optional<Index> needed;  // the later segments begin after this entry
  std::uint64_t number = segments.empty() ? 0 : segments.back().number;
  for (auto each = segments.rbegin(); each != segments.rend(); ++each) {
    if (Status found = find_beginning(disk, *each, reads); !found) return found;
    if (each->number != number-- || each->whole_since > snapshot) break;
    if (!each->after) continue;
    if (needed) {
      const auto end = end_of(disk, *each, *needed);
      if (!end) return end.error();
      if (*end < *needed) break;
      seen[each->number] = {each->bytes, *end, *each->after, each->whole_since};
    }
    needed = each->after;
    if (*each->after > snapshot) continue;
    seen_ = std::move(seen);
    is_first_ = false;
    oldest_ = each->number;
    newest_ = segments.back().number;
    return {};
  }
  return Error{Code::not_found, archive.string() + " lacks changes after the newest snapshot"};
}

Status ArchiveCheck::find_beginning(Disk& disk, Segment& segment, Reads reads) const {
  const auto seen = seen_.find(segment.number);
  if (reads == Reads::always || seen == seen_.end() || seen->second.bytes != segment.bytes) {
    return look_into(disk, segment);
  }
  segment.after = seen->second.after;
  segment.whole_since = seen->second.whole_since;
  return {};
}

Result<Index> ArchiveCheck::end_of(Disk& disk, const Segment& segment, Index trusted) const {
  if (is_first_) return trusted;
  const auto seen = seen_.find(segment.number);
  if (seen != seen_.end() && seen->second.bytes == segment.bytes) return seen->second.end;
  const auto end = read_segment(disk, segment);
  if (!end) return end.error();
  return end->last.value_or(segment.after.value_or(Index{}));
}

}  // namespace quorate::backup
