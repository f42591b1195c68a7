#include "server/backend/start_reserve.h"

#include <fcntl.h>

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
bool allocate(const std::filesystem::path& path) {
  const Descriptor file = Descriptor::open(path, O_WRONLY | O_CREAT);
  return file.is_open() && ::posix_fallocate(file.get(), 0, kBytes) == 0;
}

}  // namespace

StartReserve::StartReserve(const std::filesystem::path& backend)
    : path_{reserve_beside(backend)}, began_exhausted_{is_exhausted()} {
  const auto space = disk_space(backend.parent_path());
  if (space && space->free_bytes < kBytes) release(backend);
}

// The stop itself may have freed space, and then deletes the three files.
StartReserve::~StartReserve() {
  if (began_exhausted_) keep();
}

bool StartReserve::release(const std::filesystem::path& backend) {
  return held::unlink(reserve_beside(backend).c_str()) == 0;
}

bool StartReserve::is_exhausted() const {
  return is_disk_exhausted(Descriptor::open(path_.parent_path(), O_PATH).get());
}

void StartReserve::keep() {
  if (!is_kept_ && disk_space(path_.parent_path()) && !is_exhausted()) is_kept_ = allocate(path_);
}

}  // namespace quorate::backend
