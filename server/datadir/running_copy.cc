#include "server/datadir/running_copy.h"

#include <cstdint>
#include <string>
#include <sys/stat.h>

#include "common/fs/posix_disk.h"
#include "server/backend/snapshot/snapshot_meta.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/datadir/backend_facts.h"
#include "server/datadir/new_directory.h"
#include "server/wal/directory.h"
#include "server/wal/live_copy.h"
#include "server/wal/log_reader.h"

namespace quorate::datadir {
namespace {

constexpr int kAttemptsMax = 5;

Result<std::uint32_t> oldest_segment(Disk& disk, const std::filesystem::path& log) {
  const auto directory = wal::read_directory(disk, log);
  if (!directory) return directory.error();
  if (directory->segments.empty()) {
    return Error{Code::not_found, log.string() + " contains no WAL"};
  }
  return directory->segments.front().sequence;
}

// The copy has at least the entries up to the returned index.
Result<Index> copy_backend(const std::filesystem::path& from, const std::filesystem::path& to) {
  const auto old_mask = ::umask(077);
  Result<Index> copied = Index{};
  try {
    backend::Database source{from.string(), backend::Database::Access::read};
    copied = backend::meta_of(source).applied;
    source.copy_to(to.string());
  } catch (const backend::SqliteError& error) {
    copied = Error{Code::unavailable, error.what()};
  }
  ::umask(old_mask);
  return copied;
}

// A snapshot from the leader starts the WAL anew, before that snapshot replaces the backend.
Status check_no_snapshot_came(Disk& disk, const std::filesystem::path& log, Index applied) {
  auto reader = wal::LogReader::open(disk, log);
  if (!reader) return reader.error();
  for (;;) {
    const auto group = reader->next();
    if (!group) return group.error();
    if (!*group) return {};
    for (const wal::Record& record : (*group)->records) {
      const auto* const snapshot = std::get_if<raft::SnapshotMeta>(&record);
      if (snapshot != nullptr && snapshot->index > applied) {
        return Error{Code::aborted, "the member is installing a snapshot: try again later"};
      }
    }
  }
}

// Copy the backend first. The WAL starts before the backend's applied index, so the WAL's copy has
// every entry that the backend's copy lacks, unless the server drops a segment meanwhile.
Status copy_once(const Layout& from, const Layout& to) {
  PosixDisk disk;
  const auto oldest = oldest_segment(disk, from.wal);
  if (!oldest) return oldest.error();
  const auto applied = copy_backend(from.backend, to.backend);
  if (!applied) return applied.error();
  const Status copied = wal::copy_live_log(disk, from.wal, to.wal);
  const auto still = oldest_segment(disk, from.wal);
  if (!still) return still.error();
  if (*still == *oldest) return copied ? check_no_snapshot_came(disk, to.wal, *applied) : copied;
  return Error{Code::aborted, "the server purges its WAL faster than it can be copied"};
}

}  // namespace

Status copy_running(const Layout& from, const Layout& to) {
  Status copied;
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    const auto made = NewDirectory::begin(to);
    if (!made) return made.error();
    copied = copy_once(from, (*made)->parts());
    if (copied) copied = verify_copy((*made)->parts().backend, from.backend);
    if (copied) return (*made)->finish();
  }
  return copied;
}

}  // namespace quorate::datadir
