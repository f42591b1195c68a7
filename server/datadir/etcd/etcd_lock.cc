#include "server/datadir/etcd/etcd_lock.h"

#include <cerrno>
#include <fcntl.h>
#include <sys/file.h>

#include "common/fs/posix_disk.h"
#include "common/text/go_text.h"
#include "server/datadir/etcd/etcd_log.h"

namespace quorate::datadir::etcd {

Result<EtcdLock> EtcdLock::take(const Layout& place) {
  EtcdLock lock;
  if (const Status added = lock.add(place, place.etcd_backend); !added) return added.error();
  PosixDisk disk;
  const auto files = log_files(disk, place.wal);
  if (!files) return files.error();
  const Status added = files->empty() ? Status{} : lock.add(place, files->back().path);
  if (!added) return added.error();
  return lock;
}

// Takes both kinds of lock: on an old kernel, etcd uses flock(2) for its WAL too.
Status EtcdLock::add(const Layout& place, const std::filesystem::path& path) {
  const int file = files_.emplace_back(Descriptor::open(path, O_RDONLY)).get();
  if (file < 0 && (errno == ENOENT || errno == ENOTDIR)) return {};
  if (file < 0) return Error{Code::unavailable, "open " + path.string() + ": " + go_errno(errno)};
  struct ::flock whole {};
  whole.l_type = F_RDLCK;
  whole.l_whence = SEEK_SET;
  if (::flock(file, LOCK_SH | LOCK_NB) == 0 &&
      (::fcntl(file, F_OFD_SETLK, &whole) == 0 || errno == EINVAL)) {
    return {};
  }
  if (errno != EWOULDBLOCK && errno != EACCES) {
    return Error{Code::unavailable, "lock " + path.string() + ": " + go_errno(errno)};
  }
  return Error{Code::failed_precondition,
               place.root.string() + " is in use by a running etcd: stop it first"};
}

}  // namespace quorate::datadir::etcd
