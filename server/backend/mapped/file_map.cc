#include "server/backend/mapped/file_map.h"

#include <array>
#include <bit>
#include <sys/mman.h>
#include <unistd.h>

#include "common/sys/bus_guard.h"

namespace quorate::backend {

FileMap::FileMap(int descriptor, std::size_t bytes)
    : page_shift_{std::countr_zero(static_cast<std::size_t>(::sysconf(_SC_PAGESIZE)))},
      failed_reads_{bus_guard::failed_reads()} {
  const std::size_t region_bytes = kRegionPages << page_shift_;
  const std::size_t regions = (bytes + region_bytes - 1) / region_bytes;
  const std::size_t size = regions * region_bytes;
  void* const address = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, descriptor, 0);
  if (address == MAP_FAILED) return;
  address_ = static_cast<char*>(address);
  size_ = size;
  regions_.resize(regions);
  bus_guard::guard(address_, size_);
  // If a page was evicted after all, the thread waits for that page, and not for its neighbours.
  ::madvise(address_, size_, MADV_RANDOM);
}

FileMap::~FileMap() {
  if (address_ == nullptr) return;
  bus_guard::unguard(address_);
  ::munmap(address_, size_);
}

bool FileMap::is_sound() const {
  return address_ != nullptr && bus_guard::failed_reads() == failed_reads_;
}

bool FileMap::is_resident(std::size_t offset, std::size_t bytes, Second now) {
  const std::size_t last = (offset + bytes - 1) >> page_shift_;
  for (std::size_t page = offset >> page_shift_; page <= last; ++page) {
    if (!has_page(page, now)) return false;
  }
  return true;
}

bool FileMap::has_page(std::size_t page, Second now) {
  Region& region = regions_[page / kRegionPages];
  const std::size_t bit = page % kRegionPages;
  if (region.checked != now) {
    check_region(page / kRegionPages, now);
    return region.resident[bit];
  }
  if (region.resident[bit] && !region.is_shrinking) return true;
  unsigned char state = 0;
  const bool is_there = ::mincore(address_ + (page << page_shift_), 1, &state) == 0 && (state & 1);
  if (is_there) region.resident[bit] = true;
  return is_there;
}

void FileMap::check_region(std::size_t number, Second now) {
  const std::size_t region_bytes = kRegionPages << page_shift_;
  std::array<unsigned char, kRegionPages> states{};
  if (::mincore(address_ + number * region_bytes, region_bytes, states.data()) != 0) states = {};
  std::bitset<kRegionPages> resident;
  for (std::size_t i = 0; i < kRegionPages; ++i) resident[i] = (states[i] & 1) != 0;
  Region& region = regions_[number];
  region = {now, (region.resident & ~resident).any(), resident};
}

}  // namespace quorate::backend
