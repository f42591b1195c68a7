#include "server/backup/bucket/bucket_folder.h"

#include <algorithm>

namespace quorate::backup {
namespace {

// Empty unless the key has the prefix.
std::string_view key_below(std::string_view key, const std::string& prefix) {
  return key.starts_with(prefix) ? key.substr(prefix.size()) : std::string_view{};
}

}  // namespace

Result<BucketFolder::Content> BucketFolder::content_of(const s3::Location& location,
                                                       std::size_t pages_max) {
  const std::string prefix = location.prefix();
  Content content;
  const Status listed = client_.list({.prefix = prefix, .is_shallow = true}, [&](s3::Page page) {
    for (const std::string& name : page.folders) {
      const auto folder = parse_history_folder(key_below(name, prefix));
      if (folder) {
        content.histories.push_back(*folder);
      } else if (name.size() > prefix.size() + 1) {
        content.folders.push_back({location.bucket, name.substr(0, name.size() - 1)});
      }
    }
    for (s3::Object& file : page.objects) {
      if (!file.key.ends_with('/')) content.files.push_back(std::move(file));
    }
    return --pages_max > 0;
  });
  if (!listed) return listed.error();
  return content;
}

std::vector<std::string> BucketFolder::find_prefixes() {
  constexpr std::size_t kFoldersMax = 50;
  std::vector<std::string> found;
  std::vector<s3::Location> folders{location_};
  for (std::size_t at = 0; at < std::min(folders.size(), kFoldersMax); ++at) {
    const auto content = content_of(folders[at], 1);
    if (!content) continue;
    if (!content->histories.empty()) found.push_back(folders[at].url());
    folders.insert(folders.end(), content->folders.begin(), content->folders.end());
  }
  return found;
}

Status BucketFolder::visit(const HistoryFolder& folder, std::string_view kind,
                           const std::string& after, FunctionRef<bool(const Stored&)> take) {
  const std::string prefix = location_.prefix() + name_of(folder);
  const s3::ListQuery query{prefix + std::string{kind}, after.empty() ? after : prefix + after};
  return client_.list(query, [&](const s3::Page& page) {
    return std::ranges::all_of(page.objects, [&](const s3::Object& listed) {
      auto object = parse_stored(key_below(listed.key, prefix));
      if (!object) return true;
      object->bytes = listed.bytes;
      object->age = listed.age;
      return take(*object);
    });
  });
}

Result<Listing> BucketFolder::list(const HistoryFolder& folder, Index from) {
  Listing listing;
  const auto keep = [&](const Stored& object) {
    (object.after ? listing.changes : listing.snapshots).push_back(object);
    return true;
  };
  Status listed = visit(folder, kSnapshotsFolder, {}, keep);
  if (listed) listed = visit(folder, kChangesFolder, changes_from(from), keep);
  if (!listed) return listed.error();
  return listing;
}

Status BucketFolder::remove(const HistoryFolder& folder, const Expired& old, Index newest) {
  const std::string prefix = location_.prefix() + name_of(folder);
  // The keys may lack the permission for this, and retention must work all the same.
  const Status aborted =
      client_.abort_unfinished(prefix + std::string{kSnapshotsFolder}, [&](const std::string& key) {
        const auto object = parse_stored(key_below(key, prefix));
        return object && object->end.index < newest;
      });
  for (const Stored& snapshot : old.snapshots) {
    if (Status removed = client_.remove(place_of(folder, snapshot).key); !removed) return removed;
  }
  Status removed;
  const Status listed = visit(folder, kChangesFolder, {}, [&](const Stored& object) {
    if (object.end.index > old.changes_end) return false;
    removed = client_.remove(place_of(folder, object).key);
    return removed.has_value();
  });
  if (!listed) return listed;
  return removed ? aborted : removed;
}

}  // namespace quorate::backup
