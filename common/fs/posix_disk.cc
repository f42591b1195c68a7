#include "common/fs/posix_disk.h"

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <dirent.h>
#include <fcntl.h>
#include <fstream>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <system_error>
#include <unistd.h>
#include <utility>

#include "common/fs/descriptor.h"
#include "common/fs/held_directory.h"
#include "common/fs/lasting_file.h"

namespace quorate {
namespace {

namespace fs = std::filesystem;

Code code_of(int error) {
  switch (error) {
    case ENOENT:
      return Code::not_found;
    case ENOSPC:
    case EDQUOT:
      return Code::resource_exhausted;
    default:
      return Code::unavailable;
  }
}

Error failure(std::string_view what, const fs::path& path, int error) {
  return {code_of(error),
          std::string{what} + " " + path.string() + ": " + std::generic_category().message(error)};
}

Result<Descriptor> open_descriptor(const fs::path& path, int flags) {
  Descriptor fd = Descriptor::open(path, flags);
  if (!fd.is_open()) return failure("opening", path, errno);
  return fd;
}

// The smallest write that the file's device takes without a penalty, or 0 if that is unknown. It is
// at least the physical sector (the kernel's Documentation/ABI/stable/sysfs-block). O_DIRECT would
// accept logical sectors, but the device would read and rewrite the physical sector for each.
std::size_t minimum_io_bytes(const Descriptor& file) {
  struct ::stat status {};
  if (::fstat(file.get(), &status) != 0) return 0;
  const std::string device = "/sys/dev/block/" + std::to_string(major(status.st_dev)) + ":" +
                             std::to_string(minor(status.st_dev));
  for (const char* queue : {"/queue", "/../queue"}) {  // a partition uses its disk's queue
    std::size_t bytes = 0;
    if (std::ifstream{device + queue + "/minimum_io_size"} >> bytes) return bytes;
  }
  return 0;
}

bool is_aligned(std::uint64_t offset, std::string_view bytes, std::size_t block_bytes) {
  return offset % block_bytes == 0 && bytes.size() % block_bytes == 0 &&
         reinterpret_cast<std::uintptr_t>(bytes.data()) % block_bytes == 0;
}

class PosixFile final : public DiskFile {
 public:
  PosixFile(Descriptor fd, fs::path path) : fd_{std::move(fd)}, path_{std::move(path)} {}

  // After this call, writes of whole blocks bypass the page cache, since nobody reads them again. A
  // write and its sync take 160 instead of 210 us, and 34 instead of 55 us of CPU time
  // (measured). File systems without O_DIRECT keep using the page cache.
  void write_directly() {
    direct_ = Descriptor::open(path_, O_RDWR | O_DIRECT);
    has_small_sectors_ = minimum_io_bytes(fd_) == kSmallSectorBytes;
  }

  [[nodiscard]] std::size_t block_bytes() const override {
    return direct_.is_open() && has_small_sectors_ ? kSmallSectorBytes : DiskFile::block_bytes();
  }

  Result<std::size_t> read(std::uint64_t offset, std::span<char> into) override {
    const auto size = read_all_at(fd_.get(), offset, into);
    if (!size) return failure("reading", path_, errno);
    return *size;
  }

  Status write(std::uint64_t offset, std::string_view bytes) override {
    if (direct_.is_open() && is_aligned(offset, bytes, block_bytes())) {
      if (write_all_at(direct_.get(), offset, bytes)) return {};
      if (errno != EINVAL) return failure("writing", path_, errno);
      direct_.close();  // the file system needs another alignment; write all the bytes again
    }
    if (!write_all_at(fd_.get(), offset, bytes)) return failure("writing", path_, errno);
    return {};
  }

  // Never repeated: after a failure the kernel may have dropped the pages it could not write, and a
  // second fdatasync would report success.
  Status sync() override {
    if (::fdatasync(fd_.get()) != 0) return failure("syncing", path_, errno);
    return {};
  }

  void start_writeback() override { ::sync_file_range(fd_.get(), 0, 0, SYNC_FILE_RANGE_WRITE); }

  Status allocate(std::uint64_t bytes) override {
    if (::fallocate(fd_.get(), 0, 0, static_cast<off_t>(bytes)) == 0) return {};
    return errno == EOPNOTSUPP ? DiskFile::allocate(bytes) : failure("allocating", path_, errno);
  }

 private:
  static constexpr std::size_t kSmallSectorBytes = 512;

  Descriptor fd_;
  Descriptor direct_;  // the same file
  bool has_small_sectors_ = false;
  fs::path path_;
};

class PosixLock final : public DiskLock {
 public:
  explicit PosixLock(Descriptor fd) : fd_{std::move(fd)} {}

 private:
  Descriptor fd_;
};

int flags_of(Disk::Access access) {
  switch (access) {
    case Disk::Access::read:
      return O_RDONLY;
    case Disk::Access::read_write:
      return O_RDWR;
    case Disk::Access::create:
      return O_RDWR | O_CREAT | O_TRUNC;
  }
  return O_RDONLY;
}

}  // namespace

Result<std::unique_ptr<DiskFile>> PosixDisk::open(const fs::path& path, Access access) {
  auto fd = open_descriptor(path, flags_of(access));
  if (!fd) return fd.error();
  auto file = std::make_unique<PosixFile>(std::move(*fd), path);
  if (access == Access::read_write) file->write_directly();
  return std::unique_ptr<DiskFile>{std::move(file)};
}

Result<std::vector<DirItem>> PosixDisk::list(const fs::path& dir) {
  const Descriptor directory = Descriptor::open(dir, O_RDONLY | O_DIRECTORY);
  ::dirent** entries = nullptr;
  const int count =
      directory.is_open() ? ::scandirat(directory.get(), ".", &entries, nullptr, nullptr) : -1;
  if (count < 0) return failure("listing", dir, errno);
  std::vector<std::string> names;
  names.reserve(static_cast<std::size_t>(count));
  for (::dirent* const entry : std::span{entries, static_cast<std::size_t>(count)}) {
    names.emplace_back(entry->d_name);
    std::free(entry);
  }
  std::free(entries);
  std::vector<DirItem> items;
  for (std::string& name : names) {
    if (name == "." || name == "..") continue;
    struct ::stat status {};
    if (::fstatat(directory.get(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) {
      const int error = errno;
      if (error == ENOENT) continue;  // gone since the directory was read
      return failure("listing", dir / name, error);
    }
    const bool is_file = S_ISREG(status.st_mode);
    items.push_back(
        {std::move(name), is_file ? static_cast<std::uint64_t>(status.st_size) : 0, is_file});
  }
  std::sort(items.begin(), items.end(), [](auto& a, auto& b) { return a.name < b.name; });
  return items;
}

Status PosixDisk::make_dir(const fs::path& dir) {
  if (held::mkdir(dir.c_str(), S_IRWXU) == 0) return {};
  const int error = errno;
  if (error == EEXIST && held::is_directory(dir)) return {};
  return failure("creating directory", dir, error);
}

Status PosixDisk::rename(const fs::path& from, const fs::path& to) {
  if (held::rename(from.c_str(), to.c_str()) != 0) return failure("renaming", from, errno);
  return {};
}

Status PosixDisk::remove(const fs::path& path) {
  if (held::unlink(path.c_str()) != 0) return failure("removing", path, errno);
  return {};
}

Status PosixDisk::sync_dir(const fs::path& dir) {
  const DirectorySync synced = sync_directory(dir);
  if (synced == DirectorySync::done) return {};
  return failure(synced == DirectorySync::open_failed ? "opening" : "syncing directory", dir,
                 errno);
}

Result<std::unique_ptr<DiskLock>> PosixDisk::lock(const fs::path& path) {
  auto fd = open_descriptor(path, O_RDWR | O_CREAT);
  if (!fd) return fd.error();
  if (::flock(fd->get(), LOCK_EX | LOCK_NB) == 0) {
    // A restore takes any other non-empty file among the backups for a possible snapshot.
    if (path.filename() == "LOCK") make_lock_nonempty(fd->get());
    return std::unique_ptr<DiskLock>{std::make_unique<PosixLock>(std::move(*fd))};
  }
  if (errno != EWOULDBLOCK) return failure("locking", path, errno);
  return Error{Code::failed_precondition,
               path.string() + " is locked: another process uses this WAL"};
}

}  // namespace quorate
