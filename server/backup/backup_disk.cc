#include "server/backup/backup_disk.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <system_error>
#include <unistd.h>

#include "common/ensure.h"
#include "common/fs/change_owner.h"
#include "common/fs/held_directory.h"
#include "common/fs/parent_directories.h"

namespace quorate::backup {

namespace fs = std::filesystem;

namespace {

Error errno_error(const char* what, const fs::path& path) {
  const int error = errno;
  return {error == ENOENT ? Code::not_found : Code::unavailable,
          std::string{what} + " " + path.string() + ": " + std::generic_category().message(error)};
}

// The open descriptor keeps the file system from giving the inode's number to another file.
Status check_leads_to(const fs::path& path, const Descriptor& file) {
  struct ::stat named {};
  struct ::stat opened {};
  if (held::stat(path.c_str(), &named) != 0) {
    if (errno != ENOENT && errno != ENOTDIR) return errno_error("stat", path);
    return Error{Code::aborted, path.string() + " was deleted, renamed or hidden by a mount"};
  }
  if (::fstat(file.get(), &opened) == 0 && opened.st_dev == named.st_dev &&
      opened.st_ino == named.st_ino) {
    return {};
  }
  return Error{Code::aborted, path.string() + " was replaced, mounted over or unmounted"};
}

// Like renameat(2), but fails with EEXIST if `to` is taken. NFS lacks the flag for that, and some
// other file systems lack hard links too.
bool rename_unless_taken(int folder, const char* from, const char* to) {
  if (::renameat2(folder, from, folder, to, RENAME_NOREPLACE) == 0) return true;
  if (errno == EEXIST) return false;
  if (::linkat(folder, from, folder, to, 0) == 0) return ::unlinkat(folder, from, 0) == 0;
  struct ::stat taken {};
  if (::fstatat(folder, to, &taken, AT_SYMLINK_NOFOLLOW) == 0) errno = EEXIST;
  return errno == ENOENT && ::renameat(folder, from, folder, to) == 0;
}

// Writes to a deleted, hidden or truncated file succeed, so this class looks at the file.
class NewFile final : public DiskFile {
 public:
  NewFile(Descriptor file, fs::path path) : file_{std::move(file)}, path_{std::move(path)} {}

  Result<std::size_t> read(std::uint64_t offset, std::span<char> into) override {
    const auto size = read_all_at(file_.get(), offset, into);
    if (!size) return errno_error("reading", path_);
    return *size;
  }

  // A write behind the end of a truncated file would bring back its size, but not its content.
  Status write(std::uint64_t offset, std::string_view bytes) override {
    if (Status same = check_size(); !same) return same;
    if (!write_all_at(file_.get(), offset, bytes)) return errno_error("writing", path_);
    bytes_ = std::max<std::uint64_t>(bytes_, offset + bytes.size());
    return {};
  }

  Status sync() override {
    if (::fdatasync(file_.get()) != 0) return errno_error("syncing", path_);
    const Status named = check_leads_to(path_, file_);
    return named ? check_size() : named;
  }

 private:
  Status check_size() const {
    struct ::stat status {};
    if (::fstat(file_.get(), &status) != 0) return errno_error("stat", path_);
    if (static_cast<std::uint64_t>(status.st_size) == bytes_) return {};
    return Error{Code::aborted, path_.string() + " was truncated or written by another program"};
  }

  Descriptor file_;
  fs::path path_;
  std::uint64_t bytes_ = 0;
};

}  // namespace

Result<std::shared_ptr<BackupDisk>> BackupDisk::open_folder(const fs::path& folder) {
  if (const Status made = make_with_parents(folder); !made) return made.error();
  Descriptor opened = Descriptor::open(folder, O_RDONLY | O_DIRECTORY);
  if (!opened.is_open()) return errno_error("opening", folder);
  return std::make_shared<BackupDisk>(folder, std::move(opened));
}

Status BackupDisk::check() const {
  return check_leads_to(path_, folder_);
}

bool BackupDisk::is_on_fuse() const {
  struct ::statfs status {};
  return ::fstatfs(folder_.get(), &status) == 0 && status.f_type == FUSE_SUPER_MAGIC;
}

std::string BackupDisk::inside(const fs::path& path) const {
  const std::string folder = (path_ / "").string();
  ENSURE(path.native().starts_with(folder));
  ENSURE(path.native().size() > folder.size());  // the folder itself is never renamed or removed
  return path.native().substr(folder.size());
}

Result<std::unique_ptr<DiskFile>> BackupDisk::open(const fs::path& path, Access access) {
  if (access == Access::read) return checked(by_path_.open(path, access));
  ENSURE(access == Access::create);
  if (const Status same = check(); !same) return same.error();
  const std::string name = inside(path);
  Descriptor file{
      ::openat(folder_.get(), name.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600)};
  if (!file.is_open() && errno != EEXIST) return errno_error("creating", path);
  if (!file.is_open())
    return Error{Code::aborted, path.string() + " was created by another program"};
  inherit_owner(file.get(), folder_.get(), name.c_str());
  return std::unique_ptr<DiskFile>{std::make_unique<NewFile>(std::move(file), path)};
}

Result<std::vector<DirItem>> BackupDisk::list(const fs::path& dir) {
  return checked(by_path_.list(dir));
}

Status BackupDisk::make_dir(const fs::path& dir) {
  if (Status same = check(); !same) return same;
  return by_path_.make_dir(dir);
}

Status BackupDisk::rename(const fs::path& from, const fs::path& to) {
  const std::string old_name = inside(from);
  const std::string new_name = inside(to);
  ENSURE(old_name != new_name);
  if (rename_unless_taken(folder_.get(), old_name.c_str(), new_name.c_str())) return {};
  if (errno == EEXIST) return Error{Code::already_exists, to.string() + " exists"};
  return errno_error("renaming", from);
}

Status BackupDisk::remove(const fs::path& path) {
  const std::string name = inside(path);
  if (::unlinkat(folder_.get(), name.c_str(), 0) != 0) return errno_error("removing", path);
  return {};
}

Status BackupDisk::sync_dir(const fs::path& dir) {
  return checked(by_path_.sync_dir(dir));
}

Result<std::unique_ptr<DiskLock>> BackupDisk::lock(const fs::path& path) {
  return checked(by_path_.lock(path));
}

}  // namespace quorate::backup
