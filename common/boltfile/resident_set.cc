#include "common/boltfile/resident_set.h"

#include <algorithm>
#include <cstdint>

namespace quorate::boltfile {
namespace {

// The reach of one page table: a page fault maps nothing beyond it.
constexpr std::size_t kWindowBytes = std::size_t{2} << 20;
// Kept in addition to the windows of the bytes in use. Enough for the branches above a leaf.
constexpr std::size_t kWindowsKept = 6;

std::uintptr_t address_of(std::string_view bytes) {
  return reinterpret_cast<std::uintptr_t>(bytes.data());
}

}  // namespace

void ResidentSet::use(std::string_view bytes) {
  const std::size_t first = address_of(bytes) / kWindowBytes;
  const std::size_t end = (address_of(bytes) + bytes.size() - 1) / kWindowBytes + 1;
  std::erase_if(windows_, [&](std::size_t window) { return window >= first && window < end; });
  keep_newest(kWindowsKept);
  for (std::size_t window = first; window < end; ++window) windows_.push_back(window);
}

void ResidentSet::keep_newest(std::size_t count) {
  const std::uintptr_t file_begin = address_of(file_->bytes());
  for (; windows_.size() > count; windows_.erase(windows_.begin())) {
    const std::uintptr_t begin = std::max(windows_.front() * kWindowBytes, file_begin);
    const std::uintptr_t end = (windows_.front() + 1) * kWindowBytes;
    file_->release_memory(begin - file_begin, end - begin);
  }
}

}  // namespace quorate::boltfile
