// The facts that commands print about a snapshot file.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace quorate::ctl::offline {

struct LastEntry {
  std::uint64_t term = 0;
  std::uint64_t index = 0;
};

struct SnapshotStatus {
  std::uint32_t hash = 0;
  std::int64_t revision = 0;
  std::uint64_t keys = 0;
  std::uint64_t bytes = 0;
  std::string version;                    // of etcd's storage: "3.6.0"; empty before 3.6
  std::optional<LastEntry> last_entry{};  // of the Raft log, if the source is a data directory
};

}  // namespace quorate::ctl::offline
