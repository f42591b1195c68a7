#include "common/sys/disk_space.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/statvfs.h>

#include "common/fs/descriptor.h"
#include "common/space_thresholds.h"

namespace quorate {
namespace {

constexpr std::uint64_t kKeptShare = 4;

// A file system without a size, such as ramfs, reports zeros (statfs(2)). Its space is unknown.
std::optional<DiskSpace> space_of(const struct ::statvfs& disk) {
  const std::uint64_t size = std::uint64_t{disk.f_blocks} * disk.f_frsize;
  if (size == 0) return std::nullopt;
  return DiskSpace{std::uint64_t{disk.f_bavail} * disk.f_frsize,
                   std::min(space_thresholds::kReserveBytesMax, size / kKeptShare), size};
}

}  // namespace

// Closing a descriptor with O_PATH leaves the record locks of SQLite on that file in place.
std::optional<DiskSpace> disk_space(const std::filesystem::path& path) {
  return disk_space(Descriptor::open(path, O_PATH).get());
}

std::optional<DiskSpace> disk_space(int descriptor) {
  struct ::statvfs disk {};
  if (::fstatvfs(descriptor, &disk) != 0) return std::nullopt;
  return space_of(disk);
}

}  // namespace quorate
