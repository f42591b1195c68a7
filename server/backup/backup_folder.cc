#include "server/backup/backup_folder.h"

#include <algorithm>
#include <ctime>
#include <fcntl.h>
#include <optional>
#include <unistd.h>

#include "common/boltfile/trailer.h"
#include "server/data/snapshot_file.h"
#include "server/store/etcd_image.h"
#include "server/wal/posix_disk.h"

namespace quorate::backup {
namespace fs = std::filesystem;

namespace {

constexpr std::size_t kWriteBytes = 256 * 1024;
// The log may share the disk. One sync of the whole file would hold up its writes for seconds.
constexpr std::size_t kSyncBytes = 8 * kWriteBytes;
constexpr const char* kTimeForm = "%Y%m%dT%H%M%SZ";
constexpr std::string_view kEnding = ".db";
constexpr std::string_view kPartEnding = ".db.part";

std::string time_text(Clock::Wall time) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  char text[32];
  return {text, std::strftime(text, sizeof text, kTimeForm, &parts)};
}

std::optional<Clock::Wall> parse_time(const std::string& text) {
  std::tm parts{};
  const char* const end = ::strptime(text.c_str(), kTimeForm, &parts);
  if (end == nullptr || *end != '\0') return std::nullopt;
  return std::chrono::system_clock::from_time_t(::timegm(&parts));
}

// A name that is one part of a path.
std::string file_name_of(std::string_view member) {
  std::string name{member};
  std::ranges::replace(name, '/', '_');
  return name;
}

// So that what is read next comes from the disk.
void forget_cached(const fs::path& path) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return;
  ::posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
  ::close(file);
}

Result<std::uint64_t> write_image(const std::string& table_path, wal::DiskFile& file,
                                  const std::atomic<bool>& is_cancelled) {
  store::EtcdImage image{table_path, is_cancelled};
  auto writer = image.plan();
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
  const auto snapshot = data::SnapshotFile::open(path, data::HashCheck::on);
  if (!snapshot) return snapshot.error();
  const Status sound = snapshot->check_hash();
  return sound ? snapshot->file().check() : sound;
}

}  // namespace

BackupFolder::BackupFolder(fs::path path, std::string_view member)
    : path_{std::move(path)}, prefix_{file_name_of(member) + '-'} {}

Result<std::vector<BackupFolder::File>> BackupFolder::files_that_end(
    std::string_view ending) const {
  wal::PosixDisk disk;
  const auto items = disk.list(path_);
  if (!items) return items.error();
  std::vector<File> files;
  for (const auto& [name, bytes, is_file] : *items) {
    if (!is_file || !name.starts_with(prefix_) || !name.ends_with(ending)) continue;
    if (name.size() < prefix_.size() + ending.size()) continue;
    const auto length = name.size() - prefix_.size() - ending.size();
    const auto time = parse_time(name.substr(prefix_.size(), length));
    if (time) files.push_back({path_ / name, *time});
  }
  std::ranges::sort(files, {}, &File::time);
  return files;
}

Result<std::vector<BackupFolder::File>> BackupFolder::files() const {
  return files_that_end(kEnding);
}

Result<BackupFolder::Made> BackupFolder::add(const std::string& table_path, Clock::Wall now,
                                             const std::atomic<bool>& is_cancelled) const {
  const std::string name = prefix_ + time_text(now);
  const fs::path path = path_ / (name + std::string{kEnding});
  const fs::path part = path_ / (name + std::string{kPartEnding});
  wal::PosixDisk disk;
  const auto fail = [&](const Error& error) {
    (void)disk.remove(part);
    return error;
  };
  if (const Status made = disk.make_dir(path_); !made) return made.error();
  auto file = disk.open(part, wal::Disk::Access::create);
  if (!file) return file.error();
  Result<std::uint64_t> bytes = 0;
  try {
    bytes = write_image(table_path, **file, is_cancelled);
  } catch (const store::SqliteError& error) {
    bytes = Error{Code::data_loss, std::string{"reading the table failed: "} + error.what()};
  }
  if (!bytes) return fail(bytes.error());
  if (const Status sound = verify(part); !sound) return fail(sound.error());
  if (const Status named = disk.rename(part, path); !named) return fail(named.error());
  if (const Status synced = disk.sync_dir(path_); !synced) return synced.error();
  return Made{path, *bytes};
}

Status BackupFolder::keep_newest(std::size_t count) const {
  auto old = files();
  if (!old) return old.error();
  old->resize(old->size() - std::min(count, old->size()));
  const auto unfinished = files_that_end(kPartEnding);
  if (!unfinished) return unfinished.error();
  old->insert(old->end(), unfinished->begin(), unfinished->end());
  wal::PosixDisk disk;
  for (const File& file : *old) {
    if (const Status removed = disk.remove(file.path); !removed) return removed;
  }
  return {};
}

}  // namespace quorate::backup
