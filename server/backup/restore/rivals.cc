#include "server/backup/restore/rivals.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/crc32c.h"
#include "common/fs/posix_disk.h"

namespace quorate::backup {
namespace {

using RowChecksums = std::map<mvcc::RevisionPair, std::uint32_t>;

struct ComparedSegment {
  Index end;
  bool is_rival = false;
  RowChecksums rows{};
};

// The segments that share an entry with another one, in the order of their beginnings.
std::vector<Segment> overlapping_segments(std::vector<Segment> all) {
  std::ranges::stable_sort(all, {}, &Segment::after);
  std::vector<Segment> found;
  Index reached;
  for (std::size_t at = 0; at < all.size(); ++at) {
    const bool overlaps_next = at + 1 < all.size() && all[at + 1].after < all[at].end.index;
    if (all[at].after < reached || overlaps_next) found.push_back(all[at]);
    reached = std::max(reached, all[at].end.index);
  }
  return found;
}

// Ignores corruption. The walk of the archive reports it, if it matters.
Status read_checksums(std::span<const Segment> upcoming, RowChecksums& checksums) {
  PosixDisk disk;
  const auto take_row = [&](const mvcc::StoredRow& row) {
    checksums[row.fields.revision] = crc32c(crc32c(0, row.key), row.value);
    return Status{};
  };
  const Status read = read_blocks(disk, upcoming, [&](const BlockHead&, std::string_view payload) {
    return Result<bool>{parse_rows(payload, take_row).has_value()};
  });
  return read || read.error().code == Code::data_loss ? Status{} : read;
}

}  // namespace

Result<std::optional<Revision>> first_difference(const std::vector<Segment>& chain,
                                                 const std::vector<Segment>& rivals) {
  std::vector<Segment> all = chain;
  all.insert(all.end(), rivals.begin(), rivals.end());
  std::set<std::uint64_t> rival_numbers;
  for (const Segment& each : rivals) rival_numbers.insert(each.number);
  const std::vector<Segment> segments = overlapping_segments(std::move(all));

  std::optional<Revision> first;
  std::vector<ComparedSegment> open;  // the earlier segments that overlap the current one
  for (std::span rest{segments}; !rest.empty(); rest = rest.subspan(1)) {
    const Segment& segment = rest.front();
    std::erase_if(open, [&](const ComparedSegment& each) { return each.end <= segment.after; });
    ComparedSegment current{segment.end.index, rival_numbers.contains(segment.number)};
    if (const Status read = read_checksums(rest, current.rows); !read) return read.error();
    for (const ComparedSegment& other : open) {
      if (current.is_rival && other.is_rival) continue;
      for (const auto& [revision, checksum] : current.rows) {
        const auto same = other.rows.find(revision);
        if (same == other.rows.end() || same->second == checksum) continue;
        first = std::min(revision.main, first.value_or(revision.main));
      }
    }
    open.push_back(std::move(current));
  }
  return first;
}

}  // namespace quorate::backup
