#include "server/datadir/running_copy.h"

#include <cstdint>
#include <string>
#include <sys/stat.h>

#include "server/backend/sqlite.h"
#include "server/datadir/new_directory.h"
#include "server/wal/directory.h"
#include "server/wal/live_copy.h"
#include "server/wal/posix_disk.h"

namespace quorate::datadir {
namespace {

constexpr int kAttemptsMax = 5;

Result<std::uint32_t> oldest_segment(wal::Disk& disk, const std::filesystem::path& log) {
  const auto directory = wal::read_directory(disk, log);
  if (!directory) return directory.error();
  if (directory->segments.empty()) {
    return Error{Code::not_found, log.string() + " holds no log"};
  }
  return directory->segments.front().sequence;
}

Status copy_backend(const std::filesystem::path& from, const std::filesystem::path& to) {
  const auto old_mask = ::umask(077);
  Status copied;
  try {
    backend::Database{from.string(), backend::Database::Access::read}.copy_to(to.string());
  } catch (const backend::SqliteError& error) {
    copied = Error{Code::unavailable, error.what()};
  }
  ::umask(old_mask);
  return copied;
}

// Copy the backend first. The log starts before the backend's applied index, so the log's copy has
// every entry that the backend's copy lacks, unless the server drops a segment meanwhile.
Status copy_once(const Layout& from, const Layout& to) {
  wal::PosixDisk disk;
  const auto oldest = oldest_segment(disk, from.wal);
  if (!oldest) return oldest.error();
  if (const Status copied = copy_backend(from.backend, to.backend); !copied) return copied;
  const Status copied = wal::copy_live_log(disk, from.wal, to.wal);
  const auto still = oldest_segment(disk, from.wal);
  if (!still) return still.error();
  if (*still == *oldest) return copied;
  return Error{Code::aborted, "the server drops its log faster than it can be copied"};
}

}  // namespace

Status copy_running(const Layout& from, const Layout& to) {
  Status copied;
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    const auto made = NewDirectory::begin(to);
    if (!made) return made.error();
    copied = copy_once(from, (*made)->parts());
    if (copied) return (*made)->finish();
  }
  return copied;
}

}  // namespace quorate::datadir
