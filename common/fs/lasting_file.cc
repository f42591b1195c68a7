#include "common/fs/lasting_file.h"

#include <cstdint>
#include <sys/stat.h>
#include <tuple>
#include <unistd.h>

#include "common/sys/disk_space.h"

namespace quorate {

bool is_disk_exhausted(int descriptor) {
  constexpr std::uint64_t kFreeBytesMin = std::uint64_t{4} << 20;
  const auto space = disk_space(descriptor);
  return space && space->free_bytes < kFreeBytesMin;
}

// The lock works without the byte, so a failure is ignored.
void make_lock_nonempty(int descriptor) {
  struct ::stat status {};
  if (::fstat(descriptor, &status) != 0 || status.st_size != 0) return;
  std::ignore = ::ftruncate(descriptor, 1);
}

}  // namespace quorate
