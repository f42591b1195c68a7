#include "server/backend/sqlite/side_files.h"

#include <algorithm>
#include <fcntl.h>
#include <string_view>
#include <sys/stat.h>
#include <unistd.h>

#include <sqlite3.h>

#include "common/fs/descriptor.h"
#include "common/fs/held_directory.h"
#include "common/fs/lasting_file.h"

namespace quorate::backend {

void keep_side_files_if_exhausted(sqlite3* connection, const std::string& path) {
  if (!path.ends_with("member/table.db")) return;  // a temporary copy must leave no litter
  // Closing a descriptor with O_PATH leaves SQLite's record locks in place.
  int persists = is_disk_exhausted(Descriptor::open(path, O_PATH).get()) ? 1 : 0;
  sqlite3_file_control(connection, "main", SQLITE_FCNTL_PERSIST_WAL, &persists);
}

// The first connection clears table.db-shm under an exclusive lock, by truncating it to three bytes
// (unixLockSharedMemory() in SQLite's os_unix.c). No other file gets that size. A full disk may not
// give the blocks back, and zeros clear the file too.
int truncate_keeping_index(int descriptor, off_t bytes) {
  constexpr off_t kClearedIndexBytes = 3;
  struct ::stat status {};
  const bool is_cleared =
      bytes == kClearedIndexBytes && is_disk_exhausted(descriptor) &&
      ::fstat(descriptor, &status) == 0 &&
      write_all_at(descriptor, 0, std::string(static_cast<std::size_t>(status.st_size), '\0'));
  return is_cleared ? 0 : ::ftruncate(descriptor, bytes);
}

void keep_write_ahead_nonempty(const char* path, sqlite3_io_methods& methods) {
  if (path == nullptr) return;  // a temporary file
  const PathAt at{path};
  if (!at.is_held() || std::string_view{at.name()} != "table.db-wal") return;
  // Unlike a write, this cannot harm a commit of another connection. SQLite has no locks on this
  // file that the close could release.
  (void)::fallocate(Descriptor::open(path, O_WRONLY).get(), 0, 0, 1);
  static const auto truncate_exactly = methods.xTruncate;
  methods.xTruncate = [](sqlite3_file* file, sqlite3_int64 bytes) {
    return truncate_exactly(file, std::max<sqlite3_int64>(bytes, 1));
  };
}

}  // namespace quorate::backend
