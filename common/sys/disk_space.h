// How much room a disk has, and how much of it is not for data.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

namespace quorate {

struct DiskSpace {
  std::uint64_t free_bytes = 0;  // for this user: some file systems keep a part for root
  // Kept free, so that deletes, compactions and the log itself still get through: two log segments,
  // on a small disk a quarter of it.
  std::uint64_t kept_bytes = 0;

  // For data.
  [[nodiscard]] std::uint64_t bytes() const {
    return free_bytes > kept_bytes ? free_bytes - kept_bytes : 0;
  }
  [[nodiscard]] bool has(std::uint64_t data_bytes) const {
    return free_bytes >= kept_bytes && bytes() >= data_bytes;
  }
};

// Of the disk that holds `path`; nothing when the system does not say.
[[nodiscard]] std::optional<DiskSpace> disk_space(const std::filesystem::path& path);
[[nodiscard]] std::optional<DiskSpace> disk_space(int descriptor);

}  // namespace quorate
