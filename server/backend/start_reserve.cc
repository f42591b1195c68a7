#include "server/backend/start_reserve.h"

#include <fcntl.h>

#include "common/fs/descriptor.h"
#include "common/fs/held_directory.h"
#include "common/sys/disk_space.h"

namespace quorate::backend {
namespace {

constexpr off_t kBytes = off_t{1} << 20;

// False if the disk is full, or the file system cannot allocate space in advance.
bool allocate(const std::filesystem::path& path) {
  const Descriptor file = Descriptor::open(path, O_WRONLY | O_CREAT);
  return file.is_open() && ::posix_fallocate(file.get(), 0, kBytes) == 0;
}

}  // namespace

StartReserve::StartReserve(const std::filesystem::path& backend)
    : path_{backend.parent_path() / "reserve"} {
  const auto space = disk_space(backend.parent_path());
  if (!space || space->free_bytes >= kBytes) return;
  held::unlink(path_.c_str());  // the file may be missing
}

void StartReserve::keep() {
  if (is_kept_) return;
  const auto space = disk_space(path_.parent_path());
  if (space && space->has(kBytes)) is_kept_ = allocate(path_);
}

}  // namespace quorate::backend
