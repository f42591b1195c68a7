#include "server/backend/start_reserve.h"

#include <fcntl.h>
#include <unistd.h>

#include "common/fs/descriptor.h"
#include "common/fs/held_directory.h"
#include "common/fs/lasting_file.h"
#include "common/sys/disk_space.h"

namespace quorate::backend {
namespace {

constexpr off_t kBytes = off_t{1} << 20;

std::filesystem::path reserve_beside(const std::filesystem::path& backend) {
  return backend.parent_path() / "reserve";
}

// False if the disk is full, or the file system cannot allocate space in advance.
bool allocate(const Descriptor& file, off_t bytes) {
  return file.is_open() && ::posix_fallocate(file.get(), 0, bytes) == 0;
}

}  // namespace

// The free space does not show a user's disk quota, so this tests whether the file can grow.
StartReserve::StartReserve(const std::filesystem::path& backend)
    : path_{reserve_beside(backend)}, was_exhausted_{is_exhausted()} {
  const Descriptor file = Descriptor::open(path_, O_WRONLY);
  if (!allocate(file, 2 * kBytes) || ::ftruncate(file.get(), kBytes) != 0) release(backend);
}

// The stop itself may have freed space, and then deletes the three files.
StartReserve::~StartReserve() {
  if (was_exhausted_) keep();
}

bool StartReserve::release(const std::filesystem::path& backend) {
  return held::unlink(reserve_beside(backend).c_str()) == 0;
}

bool StartReserve::release() {
  is_kept_ = false;
  was_exhausted_ = true;
  return held::unlink(path_.c_str()) == 0;
}

bool StartReserve::is_exhausted() const {
  return is_disk_exhausted(Descriptor::open(path_.parent_path(), O_PATH).get());
}

void StartReserve::keep() {
  if (is_kept_ || !disk_space(path_.parent_path()) || is_exhausted()) return;
  is_kept_ = allocate(Descriptor::open(path_, O_WRONLY | O_CREAT), kBytes);
}

}  // namespace quorate::backend
