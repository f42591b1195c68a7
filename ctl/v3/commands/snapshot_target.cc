#include "ctl/v3/commands/snapshot_target.h"

#include <algorithm>
#include <ctime>
#include <utility>

#include <fmt/chrono.h>

#include "common/s3/location.h"

namespace quorate::ctl::v3 {
namespace {

constexpr const char* kStaleSuffix = ".stale";

}  // namespace

Status SnapshotTarget::open(const std::string& argument, Packing packing,
                            std::function<bool()> is_cancelled) {
  name_ = argument;
  if (s3::is_url(argument)) {
    if (Status opened = open_object(packing, std::move(is_cancelled)); !opened) return opened;
  } else {
    auto file = PartFile::create(argument);
    if (!file) return file.error();
    file_.emplace(std::move(*file));
  }
  if (packing.compresses || !packing.recipients.empty()) {
    packer_.emplace(packing.recipients, [this](std::string_view bytes) { return write(bytes); });
  }
  return {};
}

Status SnapshotTarget::open_object(Packing& packing, std::function<bool()> is_cancelled) {
  auto location = s3::parse_location(name_);
  if (!location) return location.error();
  client_.emplace(location->bucket, s3::Options{.is_cancelled = std::move(is_cancelled)});
  const auto is_folder = client_->is_folder(*location);
  if (!is_folder) return named(is_folder.error());
  if (*is_folder || name_.ends_with('/')) {
    packing.compresses = true;
    location = location->below(fmt::format("snapshot-{:%Y%m%dT%H%M%SZ}.db{}",
                                           fmt::gmtime(std::time(nullptr)),
                                           pack::packed_ending(packing.recipients)));
  }
  name_ = location->url();
  folder_ = location->key.substr(0, location->key.rfind('/') + 1);
  key_ = location->key;
  upload_.emplace(*client_, key_);
  return {};
}

// A server's snapshots are in v1-*/snapshots/ (server/backup/bucket/layout.h). One page of each
// folder shows its habit. A failed listing counts as empty, because a save needs no right to list.
SnapshotTarget::Neighbours SnapshotTarget::neighbours() {
  constexpr std::size_t kFoldersMax = 20;
  Neighbours found;
  if (!client_) return found;
  std::vector<std::string> folders{folder_};
  for (std::size_t at = 0; !found.has_encrypted && at < std::min(folders.size(), kFoldersMax);
       ++at) {
    (void)client_->list({.prefix = folders[at], .is_shallow = true}, [&](const s3::Page& page) {
      for (const s3::Object& each : page.objects) {
        if (each.key.ends_with(".age")) {
          found.has_encrypted = true;
        } else if (each.key.find(".db", folders[at].size()) != std::string::npos) {
          found.has_plain = true;
        }
      }
      for (const std::string& each : page.folders) {
        if (at == 0 && each.starts_with(folder_ + "v1-")) folders.push_back(each + "snapshots/");
      }
      return page.objects.empty() && page.folders.empty();
    });
  }
  return found;
}

// An upload needs its key from the start. If the listing fails, the object may exist.
void SnapshotTarget::mark_stale() {
  is_stale_ = true;
  if (!client_) return;
  bool exists = false;
  const Status listed = client_->list({.prefix = key_}, [&](const s3::Page& page) {
    exists = std::ranges::count(page.objects, key_, &s3::Object::key) > 0;
    return page.objects.empty();  // the key itself sorts first
  });
  if (listed && !exists) return;
  name_ += kStaleSuffix;
  upload_.emplace(*client_, key_ + kStaleSuffix);
}

Status SnapshotTarget::named(const Status& status) const {
  return status ? status : Error{status.error().code, name_ + ": " + status.error().message};
}

Status SnapshotTarget::append(std::string_view bytes, std::uint64_t whole_bytes) {
  if (upload_) upload_->expect(whole_bytes);
  return packer_ ? packer_->add(bytes) : write(bytes);
}

Status SnapshotTarget::write(std::string_view bytes) {
  return file_ ? file_->append(bytes) : named(upload_->append(bytes));
}

Status SnapshotTarget::finish() {
  if (Status packed = packer_ ? packer_->finish() : Status{}; !packed) return packed;
  // Only now, because the job of a current member may have written the file in the meantime.
  if (file_ && is_stale_) {
    if (std::string other = file_->yield_name(kStaleSuffix); !other.empty()) {
      name_ = std::move(other);
    }
  }
  return file_ ? file_->finish() : named(upload_->finish());
}

}  // namespace quorate::ctl::v3
