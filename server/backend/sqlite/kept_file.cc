#include "server/backend/sqlite/kept_file.h"

#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <linux/magic.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "common/sys/call_filter.h"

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

// Takes a write lease and returns it at once. The result is an errno value, or 0.
int try_lease(int descriptor) {
  ::fcntl(descriptor, F_SETSIG, SIGURG);  // ignored; an open(2) would otherwise raise SIGIO
  if (::fcntl(descriptor, F_SETLEASE, F_WRLCK) != 0) return errno;
  ::fcntl(descriptor, F_SETLEASE, F_UNLCK);
  return 0;
}

// Root in a container lacks CAP_LEASE, but may act as the file's owner. setfsuid(2) affects only
// this thread, which regains its capabilities with its id. But it also turns off the core dumps of
// the whole process (prctl(2), PR_SET_DUMPABLE).
int try_lease_as_owner(int descriptor) {
  struct ::stat status {};
  if (::geteuid() != 0 || ::fstat(descriptor, &status) != 0 || !may_call<SYS_setfsuid>()) {
    return EACCES;
  }
  static const bool is_dumpable = ::prctl(PR_GET_DUMPABLE) == 1;
  ::setfsuid(status.st_uid);
  const int result = try_lease(descriptor);
  ::setfsuid(0);
  if (is_dumpable) ::prctl(PR_SET_DUMPABLE, 1L);
  return result;
}

// Entries of /proc vanish at any time, and some are not processes.
bool may_hide_descriptor(const std::error_code& error) {
  return error && error.value() != ENOENT && error.value() != ESRCH && error.value() != ENOTDIR;
}

// For a kernel without leases, such as gVisor's. Sees only this PID namespace (proc(5)).
KeptFile::Others search_proc(int descriptor) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path own =
      "/proc" / fs::read_symlink("/proc/self", error) / "fd" / std::to_string(descriptor);
  const fs::path file = fs::read_symlink(own, error);
  bool is_certain = !error;
  const fs::directory_iterator end;
  for (fs::directory_iterator process{"/proc", error}; process != end; process.increment(error)) {
    if (process->is_symlink(error)) continue;  // such as /proc/self
    fs::directory_iterator each{process->path() / "fd", error};
    if (may_hide_descriptor(error)) is_certain = false;
    for (; each != end; each.increment(error)) {
      if (each->path() == own) continue;
      if (fs::read_symlink(*each, error) == file) return KeptFile::Others::some;
      if (may_hide_descriptor(error)) is_certain = false;
      if (fs::equivalent(*each, own, error)) return KeptFile::Others::some;  // by another name
    }
  }
  return is_certain && !error ? KeptFile::Others::none : KeptFile::Others::unknown;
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
// none for another user's file, and NFS refuses one for reasons of its own.
KeptFile::Others KeptFile::other_descriptors() const {
  int cause = try_lease(descriptor());
  if (cause == EACCES) cause = try_lease_as_owner(descriptor());
  if (cause == 0) return Others::none;
  if (cause == EACCES || is_on_nfs(descriptor())) return Others::unknown;
  return cause == EAGAIN ? Others::some : search_proc(descriptor());
}

}  // namespace quorate::backend
