// Puts one group of records into sectors, ready to be written as whole blocks of the disk.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "server/wal/format.h"

namespace quorate::wal {

// The largest block of a disk, and the unit of the page cache. To write part of a page of a
// recycled segment that is no longer cached, the kernel must read the page first (measured: 188 us
// a write, against 130 us for a whole page).
inline constexpr std::size_t kPageBytes = 4096;

// Thread: wal thread. The buffer is aligned to pages and kept from group to group.
class GroupBuilder final : public ByteSink {
 public:
  // Begins a group. `before` are the sectors already written on the page where it begins; those
  // in the group's first block are written again, unchanged. Requires: whole sectors, less than a
  // page.
  void begin(std::string_view before);
  void append(std::string_view bytes) override;
  // Completes the group for segment `sequence`. Returns its crc, which continues from `chain`.
  std::uint32_t seal(std::uint32_t sequence, std::uint32_t chain);

  // Whole pages: `before`, the group, and blank sectors after it. Valid until begin().
  [[nodiscard]] std::string_view pages() const;
  // The sectors of the group alone, without `before`.
  [[nodiscard]] std::uint64_t sectors() const { return end_sector_ - first_sector_; }
  // The sectors on the last page, to begin the next group with. Empty when the page is full.
  [[nodiscard]] std::string_view last_page() const;

 private:
  struct alignas(kPageBytes) Page {
    std::array<char, kPageBytes> bytes{};
  };

  char* sector(std::size_t number);
  void next_sector();

  std::vector<Page> pages_;
  std::size_t first_sector_ = 0;  // of the group
  std::size_t end_sector_ = 0;    // one past the group's last sector
  std::size_t in_sector_ = 0;     // content bytes used in the last sector
  std::uint64_t record_bytes_ = 0;
};

}  // namespace quorate::wal
