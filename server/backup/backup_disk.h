// The server's only way to change a backup directory. It never truncates or replaces a file, and it
// works only in the directory that it has opened.
//
// A path does not stay the same directory: a disk is mounted late or unmounted, or somebody renames
// the directory. The server must not list one directory and then delete those names in another. So
// it creates, renames and removes files through a descriptor of the directory.
//
// Code::aborted says that the directory or a file is not as the server left it. The caller must
// then open the directory anew.
#pragma once

#include <memory>

#include "common/fs/descriptor.h"
#include "common/fs/posix_disk.h"

namespace quorate::backup {

// Requires: all paths begin with path(). Thread: any thread.
class BackupDisk final : public Disk {
 public:
  // Makes the folder and its missing parents, durably.
  static Result<std::shared_ptr<BackupDisk>> open_folder(const std::filesystem::path& folder);
  BackupDisk(std::filesystem::path path, Descriptor folder)
      : path_{std::move(path)}, folder_{std::move(folder)} {}

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }
  // Fails unless path() still leads to the opened directory.
  [[nodiscard]] Status check() const;
  // True if the directory may be a mounted cloud drive. Such a drive uploads a file only after it
  // is closed, and may download it to read a few bytes.
  [[nodiscard]] bool is_on_fuse() const;
  // The result of an operation that went by path, or the error of check().
  template <class T>
  [[nodiscard]] Result<T> checked(Result<T> result) const {
    if (const Status same = check(); !same) return same.error();
    return result;
  }

  // Access::create fails if the file exists. The new file fails once somebody else has changed its
  // size, and its sync() also fails if its path no longer leads to it.
  // Requires: `access` is not Access::read_write.
  Result<std::unique_ptr<DiskFile>> open(const std::filesystem::path& path, Access access) override;
  Result<std::vector<DirItem>> list(const std::filesystem::path& dir) override;
  Status make_dir(const std::filesystem::path& dir) override;
  // Code::already_exists: `to` is taken.
  Status rename(const std::filesystem::path& from, const std::filesystem::path& to) override;
  Status remove(const std::filesystem::path& path) override;
  Status sync_dir(const std::filesystem::path& dir) override;
  Result<std::unique_ptr<DiskLock>> lock(const std::filesystem::path& path) override;

 private:
  [[nodiscard]] std::string inside(const std::filesystem::path& path) const;

  std::filesystem::path path_;
  Descriptor folder_;
  PosixDisk by_path_;
};

}  // namespace quorate::backup
