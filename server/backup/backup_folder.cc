#include "server/backup/backup_folder.h"

#include <algorithm>
#include <cstdio>
#include <fcntl.h>
#include <unistd.h>

#include "common/boltfile/trailer.h"
#include "common/sys/descriptor.h"
#include "server/backend/snapshot/etcd_snapshot.h"
#include "server/backend/sqlite_error.h"
#include "server/backup/archive_reader.h"
#include "server/backup/archive_writer.h"
#include "server/datadir/snapshot/snapshot_file.h"
#include "server/wal/posix_disk.h"

namespace quorate::backup {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t kWriteBytes = 256 * 1024;
// The log may share the disk. One sync of the whole file would block the log's writes for seconds.
constexpr std::size_t kSyncBytes = 8 * kWriteBytes;

// Drops the file from the page cache, so that the next read comes from the disk.
void forget_cached(const fs::path& path) {
  const Descriptor file = Descriptor::open(path, O_RDONLY);
  if (file.is_open()) ::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
}

Result<std::uint64_t> write_snapshot(backend::EtcdSnapshot& snapshot, boltfile::PairList label,
                                     wal::DiskFile& file) {
  auto writer = snapshot.plan({{std::string{kLabelBucket}, &label}});
  if (!writer) return writer.error();
  std::uint64_t bytes = 0;
  boltfile::Sha256 hash;
  const auto append = [&](std::string_view chunk) -> Status {
    const Status written = file.write(bytes, chunk);
    bytes += chunk.size();
    return written && bytes % kSyncBytes == 0 ? file.sync() : written;
  };
  const Status written = writer->write_to(
      [&](std::string_view chunk) {
        hash.add(chunk);
        return append(chunk);
      },
      kWriteBytes);
  if (!written) return written.error();
  const auto digest = hash.finish();
  const Status ended = append({reinterpret_cast<const char*>(digest.data()), digest.size()});
  if (!ended) return ended.error();
  if (const Status synced = file.sync(); !synced) return synced.error();
  return bytes;
}

Status verify(const fs::path& path) {
  forget_cached(path);
  const auto snapshot = datadir::SnapshotFile::open(path, datadir::HashCheck::on);
  if (!snapshot) return snapshot.error();
  const Status sound = snapshot->check_hash();
  return sound ? snapshot->file().check() : sound;
}

// False if the name is taken.
Result<bool> rename_unless_taken(const fs::path& from, const fs::path& to) {
  if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0) return true;
  // Some file systems, NFS among them, lack that flag.
  std::error_code ignored;
  if (errno == EEXIST || fs::exists(to, ignored)) return false;
  if (const Status renamed = wal::PosixDisk{}.rename(from, to); !renamed) return renamed.error();
  return true;
}

}  // namespace

std::string BackupFolder::prefix() const {
  std::string name = origin_.name;
  std::ranges::replace(name, '/', '_');
  return name + '-';
}

Result<BackupFolder::Content> BackupFolder::content() const {
  auto snapshots = list_snapshots(path_);
  if (!snapshots) return snapshots.error();
  Content content;
  for (SnapshotInfo& each : *snapshots) {
    // A file with another name is a user's copy. Leave it alone.
    const std::string name = each.path.filename().string();
    const bool has_own_name = name.starts_with(prefix()) && name.ends_with("Z.db") &&
                              name.size() == prefix().size() + time_in_name({}).size() + 3;
    if (!has_own_name) continue;
    if (each.origin.history == origin_.history) {
      content.own.push_back(std::move(each));
    } else {
      ++content.foreign_count;
      content.foreign_bytes += each.bytes;
    }
  }
  return content;
}

Result<SnapshotInfo> BackupFolder::add(const std::string& backend_path, Occasion occasion,
                                       const Clock& clock,
                                       const std::atomic<bool>& is_cancelled) const {
  const fs::path part = path_ / (prefix() + origin_.history + ".db.part");
  wal::PosixDisk disk;
  const auto fail = [&](const Error& error) {
    (void)disk.remove(part);
    return error;
  };
  if (const Status made = make_folder(path_); !made) return made.error();
  auto file = disk.open(part, wal::Disk::Access::create);
  if (!file) return file.error();

  SnapshotInfo info{.path = {}, .origin = origin_, .occasion = occasion};
  try {
    backend::EtcdSnapshot snapshot{backend_path, is_cancelled, backend::EtcdSnapshot::Use::backup};
    // The clock is read second, so that the file holds nothing later than its time.
    info.point = {snapshot.meta().applied, {}, clock.wall()};
    const auto bytes =
        write_snapshot(snapshot, make_label(origin_, occasion, info.point.time), **file);
    if (!bytes) return fail(bytes.error());
    info.bytes = *bytes;
  } catch (const backend::SqliteError& error) {
    return fail({Code::data_loss, std::string{"reading the table failed: "} + error.what()});
  }
  if (const Status sound = verify(part); !sound) return fail(sound.error());
  const auto revision = snapshot_revision(part);
  if (!revision) return fail(revision.error());
  info.point.revision = *revision;
  auto path = publish(part, info.point.time);
  if (!path) return fail(path.error());
  info.path = std::move(*path);
  return info;
}

// The name may be taken, by another cluster or because the clock was wrong. Then try the next
// second.
Result<fs::path> BackupFolder::publish(const fs::path& part, Clock::Wall time) const {
  for (;; time += std::chrono::seconds{1}) {
    const fs::path path = path_ / (prefix() + time_in_name(time) + ".db");
    const auto is_named = rename_unless_taken(part, path);
    if (!is_named) return is_named.error();
    if (!*is_named) continue;
    if (const Status synced = wal::PosixDisk{}.sync_dir(path_); !synced) return synced.error();
    return path;
  }
}

Status BackupFolder::check_archive() const {
  const auto found = content();
  if (!found) return found.error();
  if (found->own.empty()) return Error{Code::not_found, "its snapshots are gone"};
  const Index newest = found->own.back().point.index;
  wal::PosixDisk disk;
  const auto segments = list_segments(disk, archive());
  if (!segments) return segments.error();
  for (auto each = segments->rbegin(); each != segments->rend(); ++each) {
    if (each != segments->rbegin() && each->number + 1 != std::prev(each)->number) break;
    if (each->whole_since > newest) break;
    if (each->after && *each->after <= newest) return {};
  }
  return Error{Code::not_found, "changes after its newest snapshot are missing"};
}

Status BackupFolder::keep_newest(std::size_t count) const {
  const auto found = content();
  if (!found) return found.error();
  wal::PosixDisk disk;
  std::size_t scheduled = 0;
  std::size_t after_gaps = 0;
  Index oldest;
  for (auto each = found->own.rbegin(); each != found->own.rend(); ++each) {
    std::size_t& kept = each->occasion == Occasion::gap ? after_gaps : scheduled;
    if (scheduled < count && kept < count) {
      ++kept;
      oldest = each->point.index;
    } else if (Status removed = disk.remove(each->path); !removed) {
      return removed;
    }
  }
  return trim_archive(disk, archive(), oldest);
}

Status make_folder(const fs::path& folder) {
  std::error_code error;
  if (fs::is_directory(folder, error)) return {};
  const fs::path path = fs::absolute(folder, error);
  if (error) return Error{Code::unavailable, "finding " + folder.string() + ": " + error.message()};
  if (Status made = make_folder(path.parent_path()); !made) return made;
  wal::PosixDisk disk;
  if (Status made = disk.make_dir(path); !made) return made;
  return disk.sync_dir(path.parent_path());
}

}  // namespace quorate::backup
