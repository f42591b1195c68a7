#include "server/backend/sqlite/pointer_maps.h"

#include <algorithm>
#include <string>

namespace quorate::backend {
namespace {

// Page 2 is the first map. A map has an entry for each page between itself and the next map, and an
// entry begins with the page's type (https://sqlite.org/fileformat2.html, section 1.8).
constexpr std::int64_t kEntryBytes = 5;
constexpr char kFreePage = 2;

// Bytes beyond the end of the file are 0.
std::string read_bytes(const KeptFile& file, std::int64_t offset, std::int64_t count) {
  std::string bytes(static_cast<std::size_t>(count), 0);
  (void)read_all_at(file.descriptor(), static_cast<std::uint64_t>(offset), bytes);
  return bytes;
}

}  // namespace

std::int64_t used_bytes_at_end(Database& database, const KeptFile& file, std::int64_t end_bytes) {
  const std::int64_t page_bytes = database.number("PRAGMA page_size");
  const std::int64_t last = database.number("PRAGMA page_count");
  const std::int64_t first = std::max<std::int64_t>(2, last - end_bytes / page_bytes + 1);
  const std::int64_t distance = page_bytes / kEntryBytes + 1;
  std::int64_t used = 0;
  for (std::int64_t map = first - (first - 2) % distance; map <= last; map += distance) {
    // Unread pages count as used.
    const std::string entries = read_bytes(file, (map - 1) * page_bytes, page_bytes);
    const std::int64_t end = std::min(last + 1, map + distance);
    for (std::int64_t page = std::max(first, map + 1); page < end; ++page) {
      if (entries[static_cast<std::size_t>((page - map - 1) * kEntryBytes)] != kFreePage) ++used;
    }
  }
  return used * page_bytes;
}

}  // namespace quorate::backend
