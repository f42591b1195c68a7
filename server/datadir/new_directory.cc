#include "server/datadir/new_directory.h"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

#include "common/ensure.h"
#include "common/fs/durable.h"
#include "common/fs/parent_directories.h"
#include "common/fs/posix_disk.h"
#include "common/fs/temp_file.h"
#include "common/text/go_text.h"
#include "server/datadir/guard.h"
#include "server/wal/wal.h"

namespace quorate::datadir {
namespace fs = std::filesystem;

namespace {

// This name marks the WAL as belonging to the backend, even after some files have moved out.
constexpr std::string_view kMovingLog = "log.quorate.moving";

fs::path with_ending(fs::path path, std::string_view ending) {
  if (!path.has_filename()) path = path.parent_path();  // "dir/"
  path += ending;
  return path;
}

fs::path part_of(const fs::path& path) {
  return with_ending(path, kUnfinishedEnding);
}

Error failed(const char* what, const fs::path& path) {
  const Code code =
      errno == ENOSPC || errno == EDQUOT ? Code::resource_exhausted : Code::unavailable;
  return {code, std::string{what} + " " + path.string() + ": " + go_errno(errno)};
}

fs::path real_path(const fs::path& path) {
  std::error_code ignored;
  const fs::path whole = fs::absolute(path, ignored);
  const fs::path real = fs::weakly_canonical(whole, ignored);
  return with_ending(real.empty() ? whole.lexically_normal() : real, "");
}

// True for names that a new volume has, or that remain after `member` was deleted. The server keeps
// the certificates of --auto-tls in `fixtures`.
bool is_no_data(const std::string& name) {
  return name == "lost+found" || name == "LOCK" || name == "fixtures" ||
         name.ends_with(kUnfinishedEnding) || name.starts_with(kScratchPrefix);
}

// True if the directory is missing or holds no data. The data directory and the WAL's directory may
// lie inside each other.
bool is_free(const fs::path& dir, const Layout& place) {
  std::error_code error;
  if (!fs::exists(fs::symlink_status(dir, error))) return true;
  for (fs::directory_iterator it{dir, error}, end; !error && it != end; it.increment(error)) {
    const fs::path& path = it->path();
    if (is_no_data(path.filename().string())) continue;
    if (!fs::is_directory(it->symlink_status(error))) return false;
    const bool is_on_the_way = lies_in(place.wal, path) || lies_in(place.root, path);
    const bool is_fine = path.filename() == "member" ? fs::is_empty(path, error)
                                                     : is_on_the_way && is_free(path, place);
    if (!is_fine) return false;
  }
  return !error;
}

// Fails if `to` exists, provided that the file system supports RENAME_NOREPLACE.
Status rename_to_free_place(const fs::path& from, const fs::path& to) {
  if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0) return {};
  if (errno == EINVAL && ::rename(from.c_str(), to.c_str()) == 0) return {};
  return failed("cannot rename to", to);
}

// Moves the files one by one into the parent. The parent may be a mount point, which a rename
// cannot replace.
Status move_files_up(const fs::path& from) {
  ENSURE(from.filename() == kMovingLog);  // the directory is removed
  PosixDisk disk;
  const auto files = disk.list(from);
  if (!files) return files.error();
  for (const DirItem& file : *files) {
    const Status moved = rename_durably(disk, from / file.name, parent_of(from) / file.name);
    if (!moved) return moved;
  }
  if (::rmdir(from.c_str()) != 0) return failed("cannot remove directory", from);
  return disk.sync_dir(parent_of(from));
}

}  // namespace

bool lies_in(const fs::path& path, const fs::path& dir) {
  const fs::path relative = real_path(path).lexically_relative(real_path(dir));
  return !relative.empty() && *relative.begin() != "..";
}

NewDirectory::NewDirectory(const Layout& place)
    : place_{place}, parts_{place}, keeps_server_out_{place}, owner_{service_owner(place.root)} {
  std::error_code ignored;
  const bool is_there = fs::exists(place.root, ignored);
  whole_ = is_there ? place.member : place.root;
  part_ = part_of(whole_);
  parts_.root = is_there ? place.root : part_;
  parts_.member = is_there ? part_ : part_ / "member";
  parts_.backend = parts_.member / place.backend.filename();
  has_log_apart_ = !lies_in(place.wal, whole_);
}

Status NewDirectory::check(const Layout& place) {
  if (lies_in(place.wal, place.root) && lies_in(place.member, place.wal)) {
    return Error{
        Code::invalid_argument,
        "the WAL needs a directory of its own: choose another --wal-dir, or leave the flag out"};
  }
  if (!is_free(place.root, place)) {
    return Error{Code::already_exists,
                 "data-dir " + go_quoted(place.root.string()) +
                     " is not empty, or is unreadable; choose a new directory"};
  }
  if (!is_free(place.wal, place)) {
    return Error{Code::already_exists, "wal-dir " + go_quoted(place.wal.string()) + " exists"};
  }
  if (DirectoryLock{place}.is_in_use()) {
    return Error{Code::failed_precondition, "data-dir " + go_quoted(place.root.string()) +
                                                " is in use by a running server: stop it first"};
  }
  return {};
}

Result<std::unique_ptr<NewDirectory>> NewDirectory::begin(const Layout& place) {
  if (const Status is_usable = check(place); !is_usable) return is_usable.error();
  std::unique_ptr<NewDirectory> made{new NewDirectory{place}};
  if (const Status claimed = made->claim(); !claimed) return claimed.error();
  return made;
}

Status NewDirectory::claim() {
  ENSURE(!lock_.is_open());
  ENSURE(part_.native().ends_with(kUnfinishedEnding));  // its content is deleted
  if (const Status made = make_parents_of(part_); !made) return made;
  if (::mkdir(part_.c_str(), S_IRWXU) != 0 && errno != EEXIST) {
    return failed("cannot create directory", part_);
  }
  Descriptor directory = Descriptor::open(part_, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
  if (!directory.is_open()) return failed("cannot open directory", part_);
  if (::flock(directory.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) return failed("cannot lock directory", part_);
    return Error{Code::failed_precondition,
                 "another process is creating " + whole_.string() + " from a snapshot"};
  }
  lock_ = std::move(directory);
  std::error_code error;
  for (const auto& old : fs::directory_iterator{part_, error}) fs::remove_all(old.path(), error);
  if (const Status claimed = claim_log(); !claimed) return claimed;
  if (::mkdir(parts_.member.c_str(), S_IRWXU) != 0 && errno != EEXIST) {
    return failed("cannot create directory", parts_.member);
  }
  return {};
}

Status NewDirectory::claim_log() {
  ENSURE(lock_.is_open());  // or the unfinished WAL may be that of another process
  if (!has_log_apart_) {
    parts_.wal = part_ / real_path(place_.wal).lexically_relative(real_path(whole_));
    return make_with_parents(parent_of(parts_.wal));
  }
  std::error_code ignored;
  parts_.wal = part_of(fs::exists(place_.wal, ignored) ? place_.wal / "log" : place_.wal);
  ENSURE(parts_.wal.native().ends_with(kUnfinishedEnding));
  fs::remove_all(parts_.wal, ignored);
  return make_parents_of(parts_.wal);
}

// The owner must be able to pass through the new directories.
Status NewDirectory::make_parents_of(const fs::path& path) {
  const fs::path parent = parent_of(path);
  std::error_code ignored;
  if (parent == path || fs::is_directory(parent, ignored)) return {};
  if (const Status made = make_parents_of(parent); !made) return made;
  if (fs::is_directory(parent, ignored)) return {};  // "new/.."
  if (const Status made = make_with_parents(parent); !made) return made;
  give(parent);
  return {};
}

void NewDirectory::give(const fs::path& path) {
  if (owner_ && ownership_) ownership_ = give_to(*owner_, path);
}

NewDirectory::~NewDirectory() {
  if (!lock_.is_open() || is_finished_) return;
  std::error_code ignored;
  // Until claim_log() has run, `parts_` names the operator's own directory.
  if (has_log_apart_ && parts_.wal != place_.wal) {
    ENSURE(parts_.wal.native().ends_with(kUnfinishedEnding));
    fs::remove_all(parts_.wal, ignored);
  }
  fs::remove_all(part_, ignored);
}

Status NewDirectory::finish() {
  ENSURE(lock_.is_open());
  ENSURE(!is_finished_);
  if (const Status guarded = write_guard(parts_.member); !guarded) return guarded;
  give(part_);
  if (has_log_apart_) give(parts_.wal);
  PosixDisk disk;
  for (const auto& dir : {parts_.member, part_, parent_of(parts_.wal)}) {
    if (const Status synced = disk.sync_dir(dir); !synced) return synced;
  }
  if (whole_ == place_.member) (void)::rmdir(whole_.c_str());  // after `rm -rf member/*`
  if (const Status renamed = rename_to_free_place(part_, whole_); !renamed) return renamed;
  is_finished_ = true;
  if (const Status synced = disk.sync_dir(parent_of(whole_)); !synced) return synced;
  return move_late_log(place_);
}

Status move_late_log(const Layout& place) {
  PosixDisk disk;
  std::error_code ignored;
  if (!fs::exists(place.backend, ignored)) return {};
  const fs::path moving = place.wal / kMovingLog;
  if (!wal::Wal::exists(disk, place.wal)) {
    const std::pair<fs::path, fs::path> moves[] = {{part_of(place.wal / "log"), moving},
                                                   {part_of(place.wal), place.wal}};
    for (const auto& [from, to] : moves) {
      if (!wal::Wal::exists(disk, from)) continue;
      if (const Status renamed = rename_durably(disk, from, to); !renamed) return renamed;
      break;
    }
  }
  return fs::exists(moving, ignored) ? move_files_up(moving) : Status{};
}

}  // namespace quorate::datadir
