// Puts one group of records into sectors, ready to be written as whole pages.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "server/wal/format.h"

namespace quorate::wal {

// The kernel writes pages: whole ones need not be read first, as parts of a recycled segment that
// is no longer in memory would have to be (measured: 188 us against 130 us a write).
inline constexpr std::size_t kPageBytes = 4096;

// Thread: wal thread. The buffer is aligned to pages and kept from group to group.
class GroupBuilder final : public ByteSink {
 public:
  // Begins a group. `before` are the sectors already written on the page where it begins; they
  // are written again, unchanged. Requires: whole sectors, less than a page.
  void begin(std::string_view before);
  void append(std::string_view bytes) override;
  // Completes the group of segment `sequence`: its crc continues from `chain` and is returned.
  std::uint32_t seal(std::uint32_t sequence, std::uint32_t chain);

  // Whole pages, `before` included, blank sectors behind the end. Valid until begin().
  [[nodiscard]] std::string_view pages() const;
  // Of the group alone, without `before`.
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
  std::size_t end_sector_ = 0;    // behind its last one
  std::size_t in_sector_ = 0;     // content bytes used of the last one
  std::uint64_t record_bytes_ = 0;
};

}  // namespace quorate::wal
