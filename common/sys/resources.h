// The memory and the CPUs that this process may use: those of the machine, or less in a cgroup.
#pragma once

#include <cstdint>
#include <filesystem>
#include <limits>

namespace quorate {

struct Resources {
  std::uint64_t memory_bytes = std::numeric_limits<std::uint64_t>::max();
  unsigned cpus = 1;

  friend bool operator==(const Resources&, const Resources&) = default;
};

// Reads /proc and /sys. Counts the CPUs of the affinity mask, which a cpuset restricts.
[[nodiscard]] Resources usable_resources();

// Lowers `machine` to the limits of the process's cgroups and of their ancestors, in cgroup v1 and
// v2. A CPU quota is rounded up. A file that cannot be read sets no limit. `root` is "/" except in
// tests.
[[nodiscard]] Resources within_cgroups(Resources machine, const std::filesystem::path& root);

}  // namespace quorate
