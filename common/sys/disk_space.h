// The free space of a disk, and the part of it that is reserved.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

namespace quorate {

struct DiskSpace {
  std::uint64_t free_bytes = 0;  // for this user: some file systems keep a part for root
  // Reserved, so that deletes, compactions and the WAL itself still succeed: 128 MB, but at most a
  // quarter of the disk.
  std::uint64_t kept_bytes = 0;
  std::uint64_t total_bytes = 0;

  // The space that is available for data.
  [[nodiscard]] std::uint64_t bytes() const {
    return free_bytes > kept_bytes ? free_bytes - kept_bytes : 0;
  }
  [[nodiscard]] bool has(std::uint64_t data_bytes) const {
    return free_bytes >= kept_bytes && bytes() >= data_bytes;
  }
};

// The space of the disk that holds `path`. Returns nothing if that is unknown.
[[nodiscard]] std::optional<DiskSpace> disk_space(const std::filesystem::path& path);
[[nodiscard]] std::optional<DiskSpace> disk_space(int descriptor);

}  // namespace quorate
