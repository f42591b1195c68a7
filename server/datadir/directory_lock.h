// Keeps the users of a data directory apart. Every release takes both of these with flock(2):
//
//   DIR/LOCK   exists only while a process holds it, after a kill, or after a stop on a full disk.
//              Scripts for etcd expect an empty directory once they have moved member/ away.
//   WAL/LOCK   stays with the WAL.
#pragma once

#include <memory>

#include "common/fs/descriptor.h"
#include "common/fs/disk.h"
#include "common/fs/held_directory.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// For a command that reads the files: keeps a server from starting meanwhile. Creates no file and
// needs no write permission.
class DirectoryLock {
 public:
  explicit DirectoryLock(const Layout& place);

  // True if a server uses the directory, or a command changes it.
  [[nodiscard]] bool is_in_use() const { return is_in_use_; }

 private:
  const Descriptor of_directory_;
  const Descriptor of_log_;
  bool is_in_use_;
};

// For a process that changes the files. The destructor deletes DIR/LOCK, unless that was there
// before: a start that is refused leaves the directory as it was.
class ExclusiveLock final : public DiskLock {
 public:
  // Both fail with Code::failed_precondition if another process holds a lock.
  // For a server, whose open WAL holds WAL/LOCK.
  static Result<std::unique_ptr<ExclusiveLock>> take(const Layout& place);
  // Also takes WAL/LOCK, if it exists.
  static Result<std::unique_ptr<ExclusiveLock>> take_with_log(const Layout& place);
  ~ExclusiveLock() override;
  // Has DIR/LOCK deleted even if an earlier process has left it.
  void adopt_file();

  // From now on, this process finds member/ and the WAL's directory wherever they are moved. It
  // stops if their content is deleted or replaced. Skips a directory that is missing.
  Status hold_directories(const Layout& place);
  void release_directories();

  // Deletes the file of the newest lock, for a process that ends without its destructors. A signal
  // handler may call this.
  static void remove_before_exit() noexcept;

 private:
  ExclusiveLock() = default;

  bool owns_file_ = false;
  Descriptor directory_;
  Descriptor file_;
  Descriptor of_log_;
  std::unique_ptr<HeldDirectory> member_;
  std::unique_ptr<HeldDirectory> log_;
};

// True if this process holds the directories, and a new one would find others at their paths.
[[nodiscard]] bool has_moved(const Layout& place);

}  // namespace quorate::datadir
