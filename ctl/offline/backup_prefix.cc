#include "ctl/offline/backup_prefix.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <map>

#include "common/fs/descriptor.h"
#include "common/fs/posix_disk.h"
#include "common/text/go_text.h"
#include "ctl/offline/unpack.h"
#include "server/backup/bucket/layout.h"

namespace quorate::ctl::offline {

Result<backup::Point> end_of_copy(const std::filesystem::path& folder) {
  backup::Point end{};
  const Status listed = backup::visit_files(folder, SIZE_MAX, [&](const backup::ForeignFile& file) {
    const auto object = backup::parse_stored(file.path.lexically_relative(folder).string());
    if (object && object->end.index > end.index) end = object->end;
  });
  if (!listed) return listed.error();
  return end;
}

bool is_copy_of_prefix(const std::filesystem::path& directory, const std::string& id) {
  const auto items = PosixDisk{}.list(directory);
  if (!items) return false;
  std::map<std::string, std::filesystem::path> copied;
  for (const DirItem& each : *items) {
    const auto folder = backup::parse_history_folder(each.name + '/');
    if (!each.is_file && folder && folder->history.starts_with(id)) {
      copied[folder->history] = directory / each.name;
    }
  }
  if (copied.empty()) return false;
  const auto snapshots = backup::list_snapshots(directory);
  return snapshots && std::ranges::all_of(*snapshots, [&](const backup::SnapshotInfo& each) {
           const std::string& history = each.origin.history;
           if (history.empty() || !history.starts_with(id)) return true;
           if (!copied.contains(history)) return false;
           const auto end = end_of_copy(copied[history]);
           return !end || end->index >= each.point.index;  // reading the copy reports the error
         });
}

Result<BackupPrefix> BackupPrefix::open(const std::string& argument) {
  BackupPrefix prefix;
  if (s3::is_url(argument)) {
    const auto location = s3::parse_location(argument);
    if (!location) return location.error();
    prefix.location_ = *location;
  } else {
    prefix.directory_ = argument;
  }
  return prefix.another({});
}

BackupPrefix BackupPrefix::another(s3::Options options) const {
  BackupPrefix prefix;
  prefix.location_ = location_;
  prefix.directory_ = directory_;
  if (location_) {
    prefix.client_ = std::make_unique<s3::Client>(location_->bucket, std::move(options));
  }
  return prefix;
}

std::string BackupPrefix::place_of(const std::string& name) const {
  if (name.empty()) return location_ ? location_->url() : directory_.string();
  return location_ ? location_->below(name).url() : (directory_ / name).string();
}

Status BackupPrefix::list_bucket(const std::string& folder, TakeFile take, std::size_t count_max,
                                 std::vector<std::string>* folders) {
  const std::string prefix = location_->prefix();
  const bool is_shallow = folders != nullptr;
  std::size_t count = 0;
  const Status listed =
      client_->list({.prefix = prefix + folder, .is_shallow = is_shallow}, [&](s3::Page page) {
        const Clock::Wall now = SystemClock{}.wall();
        for (const std::string& name : page.folders) {
          if (is_shallow && name.starts_with(prefix))
            folders->push_back(name.substr(prefix.size()));
        }
        for (const s3::Object& each : page.objects) {
          if (each.key.ends_with('/') || !each.key.starts_with(prefix + folder)) continue;
          ++count;
          take({each.key.substr(prefix.size()), each.bytes, now - each.age});
        }
        return count < count_max;
      });
  if (!listed) return Error{listed.error().code, place_of() + ": " + listed.error().message};
  return {};
}

Result<BackupPrefix::Content> BackupPrefix::top() {
  Content content;
  if (location_) {
    const auto add = [&](backup::ForeignFile file) { content.files.push_back(std::move(file)); };
    const Status listed = list_bucket({}, add, SIZE_MAX, &content.folders);
    if (!listed) return listed.error();
    return content;
  }
  const auto items = PosixDisk{}.list(directory_);
  if (!items) return items.error();
  for (const DirItem& item : *items) {
    if (std::error_code ignored; std::filesystem::is_directory(directory_ / item.name, ignored)) {
      content.folders.push_back(item.name + '/');
    } else {
      content.files.push_back(backup::foreign_file(directory_ / item.name));
      content.files.back().path = item.name;
    }
  }
  return content;
}

Status BackupPrefix::visit(const std::string& folder, TakeFile take, std::size_t count_max) {
  if (location_) return list_bucket(folder, take, count_max, nullptr);
  return backup::visit_files(directory_ / folder, count_max, [&](backup::ForeignFile file) {
    file.path = file.path.lexically_relative(directory_);
    take(std::move(file));
  });
}

Status BackupPrefix::read(const std::string& name, const pack::Sink& sink) {
  if (location_) {
    return client_->get(location_->below(name).key,
                        [&](std::string_view bytes, std::uint64_t) { return sink(bytes); });
  }
  const Descriptor file = Descriptor::open(directory_ / name, O_RDONLY);
  if (file.is_open()) return read_stream(file.get(), sink);
  const int reason = errno;
  return Error{reason == ENOENT ? Code::not_found : Code::unavailable, go_errno(reason)};
}

}  // namespace quorate::ctl::offline
