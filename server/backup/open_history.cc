#include "server/backup/open_history.h"

#include <algorithm>

namespace quorate::backup {
namespace {

// Empty if the file is missing or holds no id.
Result<std::string> read_id(wal::Disk& disk, const std::filesystem::path& path) {
  const auto file = disk.open(path, wal::Disk::Access::read);
  if (!file && file.error().code == Code::not_found) return std::string{};
  if (!file) return file.error();
  std::string text(64, '\0');
  const auto bytes = (*file)->read(0, text);
  if (!bytes) return bytes.error();
  text.resize(std::min(*bytes, text.find('\n')));
  return is_history(text) ? text : std::string{};
}

// A crash during this call leaves no id, and the next start makes a new one.
Status write_id(wal::Disk& disk, const std::filesystem::path& path, const std::string& id) {
  const auto file = disk.open(path, wal::Disk::Access::create);
  if (!file) return file.error();
  if (Status written = (*file)->write(0, id + '\n'); !written) return written;
  if (Status synced = (*file)->sync(); !synced) return synced;
  return disk.sync_dir(path.parent_path());
}

// Code::failed_precondition: this data directory does not continue that history.
Result<OpenHistory> open_with_id(wal::Disk& disk, const HistorySettings& settings, std::string id) {
  auto lock = disk.lock(settings.folder / (".history-" + id + ".lock"));
  if (!lock && lock.error().code == Code::failed_precondition) return lock.error();
  Origin origin = settings.origin;
  origin.history = std::move(id);
  BackupFolder folder{settings.folder, std::move(origin)};
  auto content = folder.content();
  if (!content) return content.error();
  Index newest = content->own.empty() ? Index{} : content->own.back().point.index;

  std::unique_ptr<ArchiveWriter> archive;
  std::error_code ignored;
  if (settings.has_archive || std::filesystem::exists(folder.archive(), ignored)) {
    auto opened = ArchiveWriter::open(disk, folder.archive());
    if (!opened) return opened.error();
    if (const auto& run = (*opened)->run()) newest = std::max(newest, run->end);
    if (settings.has_archive) archive = std::move(*opened);
  }
  if (newest > settings.last_index) {
    return Error{Code::failed_precondition, "the backups are ahead of the log"};
  }
  return OpenHistory{lock ? std::move(*lock) : nullptr, std::move(folder), std::move(*content),
                     std::move(archive)};
}

}  // namespace

Result<OpenHistory> open_history(wal::Disk& disk, const HistorySettings& settings) {
  if (const Status made = make_folder(settings.folder); !made) return made.error();
  const auto known = read_id(disk, settings.id_file);
  if (!known) return known.error();
  if (!known->empty()) {
    auto opened = open_with_id(disk, settings, *known);
    if (opened || opened.error().code != Code::failed_precondition) return opened;
  }
  std::string id = random_history();
  if (const Status written = write_id(disk, settings.id_file, id); !written) return written.error();
  return open_with_id(disk, settings, std::move(id));
}

}  // namespace quorate::backup
