#include "server/backup/backup_folder.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/ensure.h"
#include "common/fs/descriptor.h"
#include "common/fs/held_directory.h"
#include "common/sys/disk_space.h"
#include "server/backup/archive_writer.h"
#include "server/backup/rotation.h"
#include "server/backup/write_snapshot.h"
#include "server/datadir/snapshot/snapshot_file.h"

namespace quorate::backup {

namespace fs = std::filesystem;

namespace {

// The WAL may share the disk. One sync of the whole file would block the WAL's writes for seconds.
constexpr std::size_t kSyncBytes = 8 * kSnapshotChunkBytes;

// Drops the file from the page cache, so that the next read comes from the disk.
void forget_cached(const fs::path& path) {
  const Descriptor file = Descriptor::open(path, O_RDONLY);
  if (file.is_open()) ::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
}

std::string part_ending(const Origin& origin) {
  return '-' + origin.history + ".db.part";
}

// On the backend's disk, a snapshot must not take the space that the next puts need.
Status check_space(const fs::path& part, const std::string& backend_path) {
  struct ::stat own {};
  struct ::stat backend {};
  const bool shares_disk = held::stat(part.c_str(), &own) == 0 &&
                           held::stat(backend_path.c_str(), &backend) == 0 &&
                           own.st_dev == backend.st_dev;
  const auto space = shares_disk ? disk_space(part) : std::nullopt;
  if (!space || space->has(2 * kSyncBytes)) return {};
  return Error{Code::resource_exhausted,
               "no space for a snapshot on the disk of the data directory; free some space, or "
               "move --backup-dir to another disk"};
}

Status verify(const fs::path& path) {
  forget_cached(path);
  const auto snapshot = datadir::SnapshotFile::open(path, datadir::HashCheck::on);
  if (!snapshot) return snapshot.error();
  const Status sound = snapshot->check_hash();
  return sound ? snapshot->file().check() : sound;
}

}  // namespace

Result<BackupFolder::Content> BackupFolder::content() const {
  auto snapshots = disk_->checked(list_snapshots(disk_->path()));
  if (!snapshots) return snapshots.error();
  Content content;
  for (SnapshotInfo& each : *snapshots) {
    // The member may have had another name then. A file with neither name is a user's copy.
    const bool has_present_name = is_named_after(each.path, origin_.name);
    if (each.origin.history == origin_.history) {
      if (has_present_name || is_named_after(each.path, each.origin.name)) {
        content.own.push_back(std::move(each));
      }
    } else if (has_present_name) {
      ++content.foreign_count;
      content.foreign_bytes += each.bytes;
    }
  }
  return content;
}

// Removes the unfinished snapshots of this history, whatever name the member had.
Status BackupFolder::remove_parts() const {
  const auto items = disk_->list(disk_->path());
  if (!items) return items.error();
  for (const DirItem& item : *items) {
    if (!item.name.ends_with(part_ending(origin_))) continue;
    if (Status removed = disk_->remove(disk_->path() / item.name); !removed) return removed;
  }
  return {};
}

Result<SnapshotInfo> BackupFolder::add(const std::string& backend_path, Trigger trigger,
                                       const Clock& clock,
                                       const std::atomic<bool>& is_cancelled) const {
  std::string name = snapshot_name(origin_.name, {});
  const fs::path part =
      disk_->path() / name.replace(name.rfind('-'), name.size(), part_ending(origin_));
  const auto fail = [&](const Error& error) {
    (void)disk_->remove(part);
    return disk_->checked<SnapshotInfo>(error);
  };
  if (const Status removed = remove_parts(); !removed) return removed.error();
  auto file = disk_->open(part, Disk::Access::create);
  if (!file) return file.error();

  SnapshotInfo info{.path = {}, .origin = origin_, .trigger = trigger};
  const auto point = write_snapshot(backend_path, origin_, trigger, clock, is_cancelled,
                                    [&](const Point&, std::string_view chunk) {
                                      Status written = (*file)->write(info.bytes, chunk);
                                      info.bytes += chunk.size();
                                      if (!written || info.bytes % kSyncBytes != 0) return written;
                                      written = check_space(part, backend_path);
                                      return written ? (*file)->sync() : written;
                                    });
  if (!point) return fail(point.error());
  info.point = *point;
  if (const Status synced = (*file)->sync(); !synced) return fail(synced.error());
  if (const Status sound = verify(part); !sound) return fail(sound.error());
  auto path = publish(part, info.point.time);
  if (!path) return fail(path.error());
  info.path = std::move(*path);
  return info;
}

// The name may be taken, by another cluster or because the clock was wrong. Then try the next
// second.
Result<fs::path> BackupFolder::publish(const fs::path& part, Clock::Wall time) const {
  ENSURE(part.native().ends_with(part_ending(origin_)));  // a finished snapshot keeps its name
  for (;; time += std::chrono::seconds{1}) {
    const fs::path path = disk_->path() / snapshot_name(origin_.name, time);
    const Status named = disk_->rename(part, path);
    if (!named && named.error().code == Code::already_exists) continue;
    if (!named) return named.error();
    if (const Status synced = disk_->sync_dir(disk_->path()); !synced) return synced.error();
    return path;
  }
}

Status BackupFolder::check_archive(const SnapshotInfo& newest, std::uint64_t segment) {
  const bool is_on_fuse = disk_->is_on_fuse();
  // A cloud drive bills each call, so there the other snapshots are read only if this one is gone.
  std::error_code ignored;
  const bool is_there = is_on_fuse && fs::file_size(newest.path, ignored) == newest.bytes;
  if (Status found = is_there ? check_place() : check_snapshot_exists(newest); !found) return found;
  if (!is_on_fuse) return archive_check_.run(*disk_, archive(), newest.point.index);
  return archive_check_.run_sparingly(*disk_, archive(), newest.point.index, segment);
}

Status BackupFolder::check_snapshot_exists(const SnapshotInfo& newest) const {
  const auto found = content();
  if (!found) return found.error();
  // Retention keeps another snapshot of the same state instead, if the clock has gone back.
  const bool is_there = std::ranges::any_of(found->own, [&](const SnapshotInfo& each) {
    return each.path == newest.path ? each.bytes == newest.bytes
                                    : each.point.index >= newest.point.index;
  });
  if (!is_there) return Error{Code::not_found, newest.path.string() + " was deleted or changed"};
  return {};
}

Status BackupFolder::keep_newest(std::size_t count) const {
  ENSURE(count > 0);
  const auto found = content();
  if (!found) return found.error();
  Rotation rotation{count};
  Index oldest;
  for (auto each = found->own.rbegin(); each != found->own.rend(); ++each) {
    if (rotation.keeps(each->trigger)) {
      oldest = each->point.index;
      continue;
    }
    ENSURE(each != found->own.rbegin());  // the newest snapshot stays
    ENSURE(each->origin.history == origin_.history);
    if (Status removed = disk_->remove(each->path); !removed) return removed;
  }
  return trim_archive(*disk_, archive(), oldest);
}

}  // namespace quorate::backup
