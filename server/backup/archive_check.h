// The running server's regular check that its archive still leads from a snapshot to the present.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "server/backup/archive_reader.h"

namespace quorate::backup {

// Thread: one thread at a time.
class ArchiveCheck {
 public:
  // Fails unless the segments hold all entries after `snapshot`. Reads the beginning of each
  // such segment, and all of a finished one whose size has changed since the last call. The first
  // call trusts the sizes, because the archive can be far larger than the data.
  [[nodiscard]] Status run(Disk& disk, const std::filesystem::path& archive, Index snapshot);
  // The same for a cloud drive, which bills each call. Only the first call lists the archive, and
  // so does one that finds a fault. The others look at the segments that are new, up to the number
  // `newest`, and at one older segment in turn.
  [[nodiscard]] Status run_sparingly(Disk& disk, const std::filesystem::path& archive,
                                     Index snapshot, std::uint64_t newest);

 private:
  // How often the beginning of a finished segment is read, while its size stays the same.
  enum class Reads : std::uint8_t { always, once };
  struct Seen {
    std::uint64_t bytes = 0;
    Index end;
    Index after;
    Index whole_since;
  };

  Status list_and_check(Disk& disk, const std::filesystem::path& archive, Index snapshot,
                        Reads reads);
  Status check(Disk& disk, const std::filesystem::path& archive, std::vector<Segment> segments,
               Index snapshot, Reads reads);
  Status find_beginning(Disk& disk, Segment& segment, Reads reads) const;
  Result<Index> end_of(Disk& disk, const Segment& segment, Index trusted) const;

  std::map<std::uint64_t, Seen> seen_;  // the finished segments of the last call, by number
  bool is_first_ = true;
  // The numbers of the segments that the last call needed.
  std::uint64_t oldest_ = 0;
  std::uint64_t newest_ = 0;
  std::uint64_t sampled_ = 0;  // the finished segment that had the last turn
};

}  // namespace quorate::backup
