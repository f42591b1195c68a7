#include "server/datadir/directory_lock.h"

#include <atomic>
#include <cerrno>
#include <exception>
#include <fcntl.h>
#include <string>
#include <sys/file.h>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

#include "common/fs/change_owner.h"
#include "common/fs/lasting_file.h"
#include "server/backend/start_reserve.h"
#include "server/datadir/file_owner.h"
#include "server/wal/directory.h"

namespace quorate::datadir {
namespace {

constexpr const char* kLockName = "LOCK";

// The descriptors of the newest ExclusiveLock. Global, so that a signal handler can reach them.
std::atomic<int> locked_directory{-1};
std::atomic<int> locked_file{-1};

bool keeps_readers_out(const Descriptor& file) {
  return file.is_open() && ::flock(file.get(), LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;
}

Error lock_error(const char* what, const std::filesystem::path& path) {
  const int error = errno;
  if (error == EWOULDBLOCK) {
    return {Code::failed_precondition, path.string() + " is locked: another process uses this WAL"};
  }
  return {error == ENOENT ? Code::not_found : Code::unavailable,
          std::string{what} + " " + path.string() + ": " + std::generic_category().message(error)};
}

bool is_lock_of(int directory, int file) {
  struct ::stat named {};
  struct ::stat opened {};
  return ::fstatat(directory, kLockName, &named, 0) == 0 && ::fstat(file, &opened) == 0 &&
         named.st_dev == opened.st_dev && named.st_ino == opened.st_ino;
}

// The name may belong to another process by now, if an operator has deleted or moved the file.
void remove_lock_file(int directory, int file) {
  if (is_lock_of(directory, file) && !is_disk_exhausted(file)) ::unlinkat(directory, kLockName, 0);
}

// Release 0.4.0 leaves a file that only root can open, if it is killed while it runs as root.
// WAL/LOCK tells whether that process is gone, and lets only one process at a time replace the
// file.
Status remove_foreign_lock(int directory, const Layout& place) {
  const Descriptor of_log = Descriptor::open(wal::lock_path(place.wal), O_RDWR);
  if (of_log.is_open()) {
    if (::flock(of_log.get(), LOCK_EX | LOCK_NB) != 0) return lock_error("locking", place.lock);
    const Descriptor again{::openat(directory, kLockName, O_RDWR | O_CLOEXEC)};
    if (again.is_open() || errno != EACCES || ::unlinkat(directory, kLockName, 0) == 0) return {};
  }
  return Error{Code::unavailable,
               "opening " + place.lock.string() +
                   ": Permission denied. Run as the owner of the files, or give " +
                   place.root.string() + " to this user with chown -R"};
}

// Call after DIR/LOCK could not be opened, with the cause in errno. Succeeds if the cause is gone.
Status make_way_for_lock(int directory, const Layout& place) {
  const int cause = errno;
  const Error error = lock_error("opening", place.lock);
  if (cause == EACCES && held::exists(place.lock)) return remove_foreign_lock(directory, place);
  const bool is_full = cause == ENOSPC || cause == EDQUOT;
  return is_full && backend::StartReserve::release(place.backend) ? Status{} : Status{error};
}

}  // namespace

DirectoryLock::DirectoryLock(const Layout& place)
    : of_directory_{Descriptor::open(place.lock, O_RDONLY)},
      of_log_{Descriptor::open(wal::lock_path(place.wal), O_RDONLY)},
      is_in_use_{keeps_readers_out(of_directory_) || keeps_readers_out(of_log_)} {}

// The holder deletes the file before it lets go. A process that has opened the file by then gets a
// lock that excludes nobody, so it looks whether the file still has its name.
Result<std::unique_ptr<ExclusiveLock>> ExclusiveLock::take(const Layout& place) {
  constexpr int kAttemptsMax = 10;
  constexpr int kFlags = O_RDWR | O_CREAT | O_CLOEXEC;
  Descriptor directory = Descriptor::open(place.root, O_PATH | O_DIRECTORY);
  if (!directory.is_open()) return lock_error("opening", place.lock);
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    Descriptor file{::openat(directory.get(), kLockName, kFlags | O_EXCL, 0600)};
    const bool is_new = file.is_open();
    if (!is_new) file = Descriptor{::openat(directory.get(), kLockName, kFlags, 0600)};
    if (!file.is_open()) {
      if (const Status made = make_way_for_lock(directory.get(), place); !made) return made.error();
      continue;
    }
    if (const auto owner = is_new ? service_owner(place.member) : std::nullopt) {
      change_owner(file.get(), "", owner->user, owner->group);
    }
    if (::flock(file.get(), LOCK_EX | LOCK_NB) != 0) return lock_error("locking", place.lock);
    if (!is_lock_of(directory.get(), file.get())) continue;
    std::unique_ptr<ExclusiveLock> lock{new ExclusiveLock};
    lock->directory_ = std::move(directory);
    lock->file_ = std::move(file);
    lock->owns_file_ = is_new;
    if (is_new) lock->adopt_file();
    return lock;
  }
  return Error{Code::unavailable, "locking " + place.lock.string() + ": it keeps being replaced"};
}

Result<std::unique_ptr<ExclusiveLock>> ExclusiveLock::take_with_log(const Layout& place) {
  auto lock = take(place);
  if (!lock) return lock;
  const std::filesystem::path path = wal::lock_path(place.wal);
  Descriptor file = Descriptor::open(path, O_RDWR);
  if (!file.is_open() && errno != ENOENT) return lock_error("opening", path);
  if (file.is_open() && ::flock(file.get(), LOCK_EX | LOCK_NB) != 0) {
    return lock_error("locking", path);
  }
  (*lock)->of_log_ = std::move(file);
  return lock;
}

// A snapshot from the leader replaces table.db, so that cannot be the marker.
Status ExclusiveLock::hold_directories(const Layout& place) {
  const auto hold = [](const std::filesystem::path& path, const char* marker,
                       std::unique_ptr<HeldDirectory>& into) -> Status {
    if (into != nullptr || !held::is_directory(path)) return {};
    auto made = HeldDirectory::hold(path, marker);
    if (!made) return made.error();
    into = std::move(*made);
    return {};
  };
  const bool has_log_inside = place.wal == place.member / "wal";
  const Status has_member = hold(place.member, has_log_inside ? "wal" : "snap", member_);
  if (!has_member) return has_member;
  // The WAL would create its lock too late for a marker. It also reports a failure.
  (void)Descriptor::open(wal::lock_path(place.wal), O_RDONLY | O_CREAT);
  return hold(place.wal, kLockName, log_);
}

void ExclusiveLock::release_directories() {
  log_.reset();
  member_.reset();
}

bool has_moved(const Layout& place) {
  return held::has_moved(place.member) || held::has_moved(place.wal);
}

// A start can still be refused after adopt_file(), and does that with an exception.
ExclusiveLock::~ExclusiveLock() {
  int own = file_.get();
  const bool is_adopted = locked_file.compare_exchange_strong(own, -1);
  if (owns_file_ || (is_adopted && std::uncaught_exceptions() == 0)) {
    remove_lock_file(directory_.get(), file_.get());
  }
}

void ExclusiveLock::adopt_file() {
  make_lock_nonempty(file_.get());
  locked_directory = directory_.get();
  locked_file = file_.get();
}

void ExclusiveLock::remove_before_exit() noexcept {
  remove_lock_file(locked_directory, locked_file);
}

}  // namespace quorate::datadir
