#include "server/backup/bucket/bucket_folder.h"

#include <algorithm>
#include <tuple>

namespace quorate::backup {
namespace {

constexpr std::chrono::hours kRefusalPause{24};
// A hold keeps single objects. After this many refusals in a row, the younger objects are taken to
// be within a lock period.
constexpr int kRefusalsInRowMax = 16;

// The store will give the same response next time. Stores have no common code for a lock.
bool is_refusal(const Status& status) {
  return !status && (status.error().code == Code::permission_denied ||
                     status.error().code == Code::failed_precondition);
}

// Empty unless the key has the prefix.
std::string_view key_below(std::string_view key, const std::string& prefix) {
  return key.starts_with(prefix) ? key.substr(prefix.size()) : std::string_view{};
}

}  // namespace

void sort_by_name(Listing& listing) {
  for (auto* objects : {&listing.snapshots, &listing.changes}) {
    std::ranges::stable_sort(
        *objects, {}, [](const Stored& each) { return std::tie(each.end.index, each.end.time); });
  }
}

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
      object->is_archived = listed.is_archived;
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
  sort_by_name(listing);
  return listing;
}

Status BucketFolder::remove_expired(const HistoryFolder& folder, const Expired& old) {
  Status status;
  int refusals_in_row = 0;
  const auto has_failed = [&] { return !status && !is_refusal(status); };
  const auto goes_on = [&] { return !has_failed() && refusals_in_row < kRefusalsInRowMax; };
  const auto remove_one = [&](const Stored& object) {
    const Status removed = client_.remove(place_of(folder, object).key);
    refusals_in_row = removed ? 0 : refusals_in_row + 1;
    if (!removed) status = removed;
    return removed.has_value();
  };
  std::vector<Stored> snapshots = old.snapshots;
  std::ranges::sort(snapshots, {}, [](const Stored& each) { return each.end.index; });
  Index changes_end = old.changes_end;
  for (const Stored& snapshot : snapshots) {
    if (!goes_on() || !remove_one(snapshot))
      changes_end = std::min(changes_end, snapshot.end.index);
  }
  if (has_failed()) return status;
  refusals_in_row = 0;
  const Status listed = visit(folder, kChangesFolder, {}, [&](const Stored& object) {
    if (object.end.index > changes_end) return false;
    remove_one(object);
    return goes_on();
  });
  return listed ? status : listed;
}

Status BucketFolder::remove(const HistoryFolder& folder, const Expired& old, Index newest) {
  const std::string prefix = location_.prefix() + name_of(folder);
  const Clock::Steady now = SystemClock{}.now();
  std::string call =
      prefix + std::to_string(newest.value()) + ' ' + std::to_string(old.snapshots.size());
  if (call == refused_call_ && now < retry_at_) return {};
  refused_call_.clear();

  const Status aborted =
      client_.abort_unfinished(prefix + std::string{kSnapshotsFolder}, [&](const std::string& key) {
        const auto object = parse_stored(key_below(key, prefix));
        return object && object->end.index < newest;
      });
  Status status = remove_expired(folder, old);
  if (is_refusal(status)) {
    refused_call_ = std::move(call);
    retry_at_ = now + kRefusalPause;
    if (now < warn_at_) {
      status = Status{};
    } else {
      warn_at_ = retry_at_;
    }
  }
  // Aborting is optional: a least-privilege policy leaves it to a lifecycle rule.
  if (status && !aborted && aborted.error().code != Code::permission_denied &&
      aborted.error().code != Code::unimplemented) {
    status = aborted;
  }
  // Old versions are the operator's protection against deletes, so they are not ours to delete.
  if (status && client_.has_left_versions() && !std::exchange(has_reported_versioning_, true)) {
    return Error{Code::failed_precondition,
                 "the bucket has versioning, so a delete frees no space. Unless it has one, add a "
                 "lifecycle rule that expires noncurrent versions and delete markers"};
  }
  return status;
}

}  // namespace quorate::backup
