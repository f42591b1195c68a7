#include "server/datadir/directory_lock.h"

#include <cerrno>
#include <fcntl.h>
#include <sys/file.h>

namespace quorate::datadir {

DirectoryLock::DirectoryLock(const std::filesystem::path& lock_file)
    : file_{Descriptor::open(lock_file, O_RDONLY)},
      is_in_use_{file_.is_open() && ::flock(file_.get(), LOCK_SH | LOCK_NB) != 0 &&
                 errno == EWOULDBLOCK} {}

}  // namespace quorate::datadir
