#include "server/datadir/directory_lock.h"

#include <cerrno>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

namespace quorate::datadir {

DirectoryLock::DirectoryLock(const std::filesystem::path& lock_file)
    : descriptor_{::open(lock_file.c_str(), O_RDONLY | O_CLOEXEC)},
      is_in_use_{descriptor_ >= 0 && ::flock(descriptor_, LOCK_SH | LOCK_NB) != 0 &&
                 errno == EWOULDBLOCK} {}

DirectoryLock::~DirectoryLock() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

}  // namespace quorate::datadir
