#include "server/backend/sqlite/kept_file.h"

#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <linux/magic.h>
#include <sys/vfs.h>
#include <unistd.h>

namespace quorate::backend {
namespace {

struct ::flock whole_file_lock(short type) {
  struct ::flock lock {};
  lock.l_type = type;
  lock.l_whence = SEEK_SET;
  return lock;
}

bool is_on_nfs(int descriptor) {
  struct ::statfs disk {};
  return ::fstatfs(descriptor, &disk) == 0 && disk.f_type == NFS_SUPER_MAGIC;
}

// Sees only the processes that this user may inspect (proc(5)).
bool is_listed_in_proc(int descriptor) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path own =
      "/proc" / fs::read_symlink("/proc/self", error) / "fd" / std::to_string(descriptor);
  const fs::path file = fs::read_symlink(own, error);
  if (error) return true;
  const fs::directory_iterator end;
  for (fs::directory_iterator process{"/proc", error}; process != end; process.increment(error)) {
    if (process->is_symlink(error)) continue;  // such as /proc/self
    fs::directory_iterator each{process->path() / "fd", error};
    for (; each != end; each.increment(error)) {
      if (each->path() != own && fs::read_symlink(*each, error) == file) return true;
    }
  }
  return false;
}

}  // namespace

KeptFile::KeptFile(const std::string& path) : file_{Descriptor::open(path, O_RDWR | O_CREAT)} {}

bool KeptFile::is_locked_by_other_process() const {
  struct ::flock lock = whole_file_lock(F_WRLCK);
  return ::fcntl(descriptor(), F_GETLK, &lock) != 0 || lock.l_type != F_UNLCK;
}

// Unlike a traditional record lock, this one also conflicts with the locks of this process.
bool KeptFile::try_lock() {
  struct ::flock lock = whole_file_lock(F_WRLCK);
  return ::fcntl(descriptor(), F_OFD_SETLK, &lock) == 0;
}

void KeptFile::unlock() {
  struct ::flock lock = whole_file_lock(F_UNLCK);
  ::fcntl(descriptor(), F_OFD_SETLK, &lock);
}

// The kernel grants a write lease only to the sole opener of a file (fcntl(2), "Leases"). It grants
// none for another user's file, on NFS or under gVisor.
bool KeptFile::is_open_elsewhere() const {
  ::fcntl(descriptor(), F_SETSIG, SIGURG);  // ignored; an open(2) would otherwise raise SIGIO
  if (::fcntl(descriptor(), F_SETLEASE, F_WRLCK) == 0) {
    ::fcntl(descriptor(), F_SETLEASE, F_UNLCK);
    return false;
  }
  return (errno == EAGAIN && !is_on_nfs(descriptor())) || is_listed_in_proc(descriptor());
}

}  // namespace quorate::backend
