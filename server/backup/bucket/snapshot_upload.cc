#include "server/backup/bucket/snapshot_upload.h"

#include <algorithm>

#include "common/crc32c.h"
#include "common/fs/durable.h"
#include "common/fs/held_directory.h"
#include "common/fs/posix_disk.h"
#include "common/fs/read_buffer.h"
#include "common/pack/packer.h"
#include "common/s3/upload.h"
#include "common/sys/disk_space.h"
#include "server/backend/snapshot/chunk_outlet.h"
#include "server/backup/bucket/spool.h"
#include "server/backup/write_snapshot.h"

namespace quorate::backup {
namespace {

// The WAL may share the disk. One sync of the whole file would block its writes for seconds.
constexpr std::uint64_t kPackedSyncBytes = 2 << 20;

// Unlike std::filesystem, this follows a data directory that was moved.
std::optional<std::uint64_t> size_of(const std::filesystem::path& file) {
  struct ::stat status {};
  if (held::stat(file.c_str(), &status) != 0) return std::nullopt;
  return static_cast<std::uint64_t>(status.st_size);
}

}  // namespace

std::uint32_t UploadSettings::recipients_checksum() const {
  std::uint32_t checksum = 0;
  for (const pack::Recipient& each : recipients) checksum = crc32c(checksum, each.key) | 1;
  return checksum;
}

// The name of a packed snapshot is kUploadPrefix and its key, with "+" for "/".
std::filesystem::path SnapshotUpload::path_of(const Packed& packed) const {
  std::string name = name_of(packed.folder) + name_of(packed.object);
  std::ranges::replace(name, '/', '+');
  return settings_.spool / (std::string{kUploadPrefix} + name);
}

bool SnapshotUpload::is_useful(const Packed& packed, const Progress& progress) const {
  const Index newest = progress.snapshot ? progress.snapshot->end.index : Index{};
  return packed.folder.history == progress.history &&
         packed.object.end.index >= std::max(newest, progress.since) &&
         size_of(path_of(packed)) == packed.object.bytes;
}

Result<Stored> SnapshotUpload::send(const Progress& progress, Trigger trigger, Named named) {
  Packed packed{{settings_.origin.cluster, progress.history},
                {.end = {},
                 .writer = settings_.origin.start,
                 .trigger = trigger,
                 .recipients = settings_.recipients_checksum(),
                 .is_encrypted = !settings_.recipients.empty()}};
  if (packed_ && is_useful(*packed_, progress)) {
    packed = *packed_;
    (void)bucket_.client().abort_unfinished(bucket_.place_of(packed.folder, packed.object).key,
                                            [](const std::string&) { return true; });
  } else {
    (void)discard();  // a store that refuses to abort may still take the upload
    const auto is_spooled = pack_into_spool(packed);
    if (!is_spooled) return is_spooled.error();
    if (*is_spooled) packed_ = packed;
  }
  if (packed_) named(packed.object);
  const Status sent = packed_ ? upload(packed) : stream(packed, named);
  if (!sent) return sent.error();
  packed_.reset();
  (void)PosixDisk{}.remove(path_of(packed));
  return packed.object;
}

Status SnapshotUpload::pack(Packed& packed, FunctionRef<Status(std::string_view)> sink) {
  packed.object.bytes = packed.checksum = 0;
  pack::Packer packer{settings_.recipients, [&](std::string_view bytes) {
                        Status taken = sink(bytes);
                        packed.object.bytes += bytes.size();
                        packed.checksum = crc32c(packed.checksum, bytes);
                        return taken;
                      }};
  Origin origin = settings_.origin;
  origin.history = packed.folder.history;
  // The name tells the trigger. In a label, "gap" would promise an archive beside the file.
  const auto point = write_snapshot(settings_.backend_path, origin, Trigger::schedule, clock_,
                                    is_cancelled_, [&](const Point& end, std::string_view bytes) {
                                      packed.object.end = end;
                                      return packer.add(bytes);
                                    });
  return point ? packer.finish() : point.error();
}

Result<bool> SnapshotUpload::pack_into_spool(Packed& packed) {
  PosixDisk disk;
  const std::filesystem::path part = settings_.spool / kUploadPrefix;
  const auto file = disk.open(part, Disk::Access::create);
  if (!file) return false;
  bool fits = true;
  std::uint64_t synced = 0;
  const Status done = pack(packed, [&](std::string_view bytes) -> Status {
    const std::uint64_t size = packed.object.bytes + bytes.size();
    fits = (*file)->write(packed.object.bytes, bytes).has_value();
    if (fits && size - synced >= kPackedSyncBytes) {
      synced = size;
      fits = may_keep(settings_.spool, size) && (*file)->sync();
    }
    return fits ? Status{} : Error{Code::resource_exhausted, "the spool is full"};
  });
  if (done && may_keep(settings_.spool, packed.object.bytes) &&
      disk.rename(part, path_of(packed))) {
    return true;
  }
  (void)disk.remove(part);
  if (fits && !done) return done.error();
  return false;
}

// Writes pile up in the backend's write-ahead file while the snapshot waits for the bucket.
Status SnapshotUpload::stream(Packed& packed, Named named) {
  const std::filesystem::path backend = settings_.backend_path;
  const auto first = disk_space(backend);
  bool has_run_out = false;
  std::function<bool()>& is_cancelled = bucket_.client().transport().options().is_cancelled;
  auto before = std::exchange(is_cancelled, [&] {
    const auto now = disk_space(backend);
    has_run_out = has_run_out || (first && now && backend::is_running_out(*first, *now));
    return has_run_out || is_cancelled_;
  });
  std::optional<s3::Upload> upload;
  Status sent = pack(packed, [&](std::string_view bytes) {
    if (!upload) {
      named(packed.object);
      // After a crash, the name of this empty file tells which upload to abort.
      PosixDisk disk;
      (void)write_synced(disk, path_of(packed), {});
      upload.emplace(bucket_.client(), bucket_.place_of(packed.folder, packed.object).key);
      if (const auto size = size_of(backend)) upload->expect(2 * *size);
    }
    return upload->append(bytes);
  });
  if (sent && upload) sent = upload->finish();
  upload.reset();
  is_cancelled = std::move(before);
  if (sent || !has_run_out) return sent;
  return Error{Code::resource_exhausted,
               "writes fill the disk of the data directory while the snapshot is being uploaded; "
               "free twice the size of a compressed snapshot there"};
}

Status SnapshotUpload::upload(const Packed& packed) {
  const auto lost = [this](const std::string& why) {
    packed_.reset();
    return Error{Code::unavailable, "the snapshot in the spool cannot be read: " + why};
  };
  const auto file = PosixDisk{}.open(path_of(packed), Disk::Access::read);
  if (!file) return lost(file.error().message);
  s3::Upload upload{bucket_.client(), bucket_.place_of(packed.folder, packed.object).key};
  upload.expect(packed.object.bytes);
  ReadBuffer chunk(kSnapshotChunkBytes);
  std::uint32_t checksum = 0;
  for (std::uint64_t offset = 0; offset < packed.object.bytes; offset += chunk.size()) {
    const auto size = (*file)->read(offset, chunk);
    if (!size) return lost(size.error().message);
    if (*size == 0) return lost("it was dropped to free disk space");
    checksum = crc32c(checksum, {chunk.data(), *size});
    if (Status sent = upload.append({chunk.data(), *size}); !sent) return sent;
  }
  return checksum == packed.checksum ? upload.finish() : lost("it has changed");
}

Status SnapshotUpload::discard() {
  packed_.reset();
  PosixDisk disk;
  const auto items = disk.list(settings_.spool);
  if (!items) return items.error();
  Status status;
  for (const DirItem& item : *items) {
    if (!item.name.starts_with(kUploadPrefix)) continue;
    std::string name = item.name.substr(kUploadPrefix.size());
    std::ranges::replace(name, '+', '/');
    // The name stays until the store has responded, but the space is freed at once.
    (void)write_synced(disk, settings_.spool / item.name, {});
    const Status aborted =
        name.empty() ? Status{}
                     : bucket_.client().abort_unfinished(bucket_.location().below(name).key,
                                                         [](const std::string&) { return true; });
    if (!aborted) status = aborted;
    const Code code = aborted ? Code::ok : aborted.error().code;
    if (code != Code::unavailable && code != Code::cancelled) {
      (void)disk.remove(settings_.spool / item.name);
    }
  }
  return status;
}

}  // namespace quorate::backup
