#include "server/backend/full_disk.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <limits>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <sqlite3.h>

#include "server/backend/checkpoint.h"
#include "server/backend/sqlite/file_hook.h"

namespace quorate::backend {
namespace {

// The size of the part of the write-ahead file that holds commits. The number of its frames is
// `mxFrame` in the header of the shared index (https://sqlite.org/walformat.html, section 2.1).
// Requires: this connection holds the write lock, so that the header does not change.
std::size_t committed_bytes(Database& database, std::size_t page_bytes) {
  constexpr int kRegionBytes = 32768;
  constexpr std::size_t kFrameCountAt = 16;
  sqlite3_file* const file = file_of(database, DatabaseFile::main);
  volatile void* region = nullptr;
  if (file->pMethods->xShmMap(file, 0, kRegionBytes, 0, &region) != SQLITE_OK ||
      region == nullptr) {
    return std::numeric_limits<std::size_t>::max();
  }
  const std::uint32_t frames =
      static_cast<volatile std::uint32_t*>(region)[kFrameCountAt / sizeof(std::uint32_t)];
  return frames == 0 ? 0 : write_ahead_offset(frames, page_bytes);
}

bool is_on_btrfs(const KeptFile& file) {
  struct ::statfs disk {};
  return ::fstatfs(file.descriptor(), &disk) == 0 && disk.f_type == BTRFS_SUPER_MAGIC;
}

}  // namespace

std::uint64_t writable_bytes(const KeptFile& file) {
  struct ::statvfs disk {};
  if (::fstatvfs(file.descriptor(), &disk) != 0 || disk.f_blocks == 0) {
    return std::numeric_limits<std::uint64_t>::max();
  }
  // ext4 keeps 2% of the device, at most 4096 blocks, even from root (`reserved_clusters`).
  const auto withheld = std::min<std::uint64_t>({disk.f_blocks / 40, 4096, disk.f_bfree});
  const std::uint64_t for_root = ::geteuid() == 0 ? disk.f_bfree - withheld : 0;
  return std::max<std::uint64_t>(disk.f_bavail, for_root) * disk.f_frsize;
}

bool can_grow_to(const KeptFile& file, std::uint64_t bytes) {
  struct ::stat status {};
  if (::fstat(file.descriptor(), &status) != 0) return true;
  const auto size = static_cast<std::uint64_t>(status.st_size);
  return bytes <= size || bytes - size <= writable_bytes(file);
}

bool meets_hidden_limit(const KeptFile& file, std::uint64_t bytes) {
  struct ::stat status {};
  if (::fstat(file.descriptor(), &status) != 0) return false;
  const off_t growth = static_cast<off_t>(bytes) - status.st_size;
  // The last space of a disk that is visibly low is left to the write-ahead file.
  if (growth <= 0 || static_cast<std::uint64_t>(growth) > writable_bytes(file) / 4) return false;
  if (is_on_btrfs(file)) return false;
  return ::fallocate(file.descriptor(), FALLOC_FL_KEEP_SIZE, status.st_size, growth) != 0 &&
         errno == EDQUOT;
}

std::size_t write_ahead_file_bytes(Database& database) {
  sqlite3_file* const file = file_of(database, DatabaseFile::write_ahead);
  sqlite3_int64 bytes = 0;
  if (file == nullptr || file->pMethods->xFileSize(file, &bytes) != SQLITE_OK) return 0;
  return static_cast<std::size_t>(bytes);
}

void trim_write_ahead(Database& database, std::size_t page_bytes) try {
  const Transaction locked{database, Transaction::Kind::write};
  const std::size_t bytes = committed_bytes(database, page_bytes);
  if (bytes >= write_ahead_file_bytes(database)) return;
  sqlite3_file* const file = file_of(database, DatabaseFile::write_ahead);
  // After a failure, the file only stays longer than it has to be.
  (void)file->pMethods->xTruncate(file, static_cast<sqlite3_int64>(bytes));
} catch (const SqliteError& error) {
  if (error.cause() != SqliteError::Cause::busy) throw;
}

}  // namespace quorate::backend
