// The running server's regular check that its archive still leads from a snapshot to the present.
#pragma once

#include <cstdint>
#include <map>

#include "server/backup/archive_reader.h"

namespace quorate::backup {

// Thread: one thread at a time.
class ArchiveCheck {
 public:
  // How often the beginning of a finished segment is read, while its size stays the same.
  enum class Reads : std::uint8_t { always, once };

  // Fails unless the segments hold all entries after `snapshot`. Reads the beginning of each
  // such segment, and all of a finished one whose size has changed since the last call. The first
  // call trusts the sizes, because the archive can be far larger than the data.
  [[nodiscard]] Status run(Disk& disk, const std::filesystem::path& archive, Index snapshot,
                           Reads reads = Reads::always);

 private:
  struct Seen {
    std::uint64_t bytes = 0;
    Index end;
    Index after;
    Index whole_since;
  };

  Status find_beginning(Disk& disk, Segment& segment, Reads reads) const;
  Result<Index> end_of(Disk& disk, const Segment& segment, Index trusted) const;

  std::map<std::uint64_t, Seen> seen_;  // the finished segments of the last call, by number
  bool is_first_ = true;
};

}  // namespace quorate::backup
