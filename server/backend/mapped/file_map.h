// A file that is mapped for reading, and that knows which of its pages the kernel has in memory.
// Reading any other page would block the thread until the disk has delivered it.
#pragma once

#include <bitset>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace quorate::backend {

// Thread: one thread at a time.
//
// If the disk fails, or somebody truncates the file, a page reads as zeros, and is_sound() becomes
// false (common/sys/bus_guard.h).
class FileMap {
 public:
  // Maps `bytes`, which may be more than the file has. If that fails, the map is not sound.
  FileMap(int descriptor, std::size_t bytes);
  ~FileMap();
  FileMap(const FileMap&) = delete;
  FileMap& operator=(const FileMap&) = delete;

  [[nodiscard]] std::string_view bytes() const { return {address_, size_}; }
  // True if all bytes that were read so far came from the file.
  [[nodiscard]] bool is_sound() const;

  // Asking the kernel takes longer than reading a row. So this call trusts what the kernel has said
  // about a region within the same second, unless the region had lost pages since the time before.
  // Requires: the range is not empty, and lies within bytes().
  using Second = std::chrono::time_point<std::chrono::steady_clock, std::chrono::seconds>;
  [[nodiscard]] bool is_resident(std::size_t offset, std::size_t bytes, Second now);

 private:
  static constexpr std::size_t kRegionPages = 512;
  struct Region {
    Second checked = Second::min();
    bool is_shrinking = false;
    std::bitset<kRegionPages> resident;
  };

  [[nodiscard]] bool has_page(std::size_t page, Second now);
  void check_region(std::size_t number, Second now);

  char* address_ = nullptr;
  std::size_t size_ = 0;
  int page_shift_;
  std::uint64_t failed_reads_;  // of the process, when the file was mapped
  std::vector<Region> regions_;
};

}  // namespace quorate::backend
