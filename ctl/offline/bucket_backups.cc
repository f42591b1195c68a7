#include "ctl/offline/bucket_backups.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "common/crc32c.h"
#include "common/fs/posix_disk.h"
#include "common/text/typed_time.h"
#include "ctl/offline/bucket_download.h"
#include "server/backup/bucket/bucket_folder.h"

namespace quorate::ctl::offline {
namespace {

using backup::Selection;
using backup::Stored;

backup::Origin origin_of(const backup::HistoryFolder& folder) {
  return {folder.history, {}, folder.cluster, {}};
}

std::string describe_state(const backup::Point& point) {
  return fmt::format("revision {} of {}", point.revision.value(), local_time(point.time));
}

std::filesystem::path file_of(const std::filesystem::path& scratch, const Stored& object) {
  const std::filesystem::path name = std::filesystem::path{backup::name_of(object)}.filename();
  return scratch / (name.string() + ".download");
}

using RowChecksums = std::map<mvcc::RevisionPair, std::uint32_t>;

Status add_row_checksums(const std::filesystem::path& scratch, const Stored& object,
                         RowChecksums& checksums) {
  PosixDisk disk;
  std::error_code ignored;
  const std::filesystem::path file = file_of(scratch, object);
  const backup::Segment segment{file, 1, std::filesystem::file_size(file, ignored), object.after};
  const auto take_row = [&](const mvcc::StoredRow& row) {
    checksums[row.fields.revision] = crc32c(crc32c(0, row.key), row.value);
    return Status{};
  };
  const auto end = backup::walk_archive(
      disk, {segment}, {object.after.value_or(Index{}), {}, {}},
      [&](const backup::Point&, const backup::BlockHead&, std::string_view payload) {
        return Result<bool>{backup::parse_rows(payload, take_row).has_value()};
      });
  return end ? Status{} : end.error();
}

// A copy of a cluster may write to the same history for a minute, until one of the two notices the
// other. Their objects then overlap and differ, and must not be joined.
Status check_rivals(const std::filesystem::path& scratch, const Selection& selection,
                    const backup::Wanted& wanted) {
  for (const Stored& rival : selection.rivals) {
    RowChecksums theirs;
    RowChecksums ours;
    Status read = add_row_checksums(scratch, rival, theirs);
    for (const Stored& each : selection.changes) {
      const bool overlaps = each.after < rival.end.index && rival.after < each.end.index;
      if (read && overlaps) read = add_row_checksums(scratch, each, ours);
    }
    if (!read) return read;
    for (const auto& [revision, checksum] : theirs) {
      const auto same = ours.find(revision);
      if (same == ours.end() || same->second == checksum) continue;
      if (wanted.revision && *wanted.revision < revision.main) break;
      return Error{Code::failed_precondition,
                   fmt::format("two copies of a cluster have written to this history, and they "
                               "differ from revision {} on. Restore an earlier --revision, or a "
                               "later history",
                               revision.main.value())};
    }
  }
  return {};
}

Status arrange(const std::filesystem::path& scratch, const std::string& history,
               const Selection& selection) {
  PosixDisk disk;
  const std::filesystem::path archive = backup::archive_path(scratch, history);
  Status status = disk.make_dir(archive);
  if (status) status = disk.rename(file_of(scratch, selection.snapshot), scratch / "snapshot.db");
  for (std::size_t at = 0; status && at < selection.changes.size(); ++at) {
    status =
        disk.rename(file_of(scratch, selection.changes[at]), backup::segment_path(archive, at + 1));
  }
  return status;
}

}  // namespace

Result<BucketBackups> BucketBackups::open(const std::string& url) {
  const auto location = s3::parse_location(url);
  if (!location) return location.error();
  const auto failed = [&](const Error& error) {
    return Error{error.code, location->url() + ": " + error.message};
  };
  backup::BucketFolder bucket{*location, {}};
  const auto content = bucket.content();
  if (!content) return failed(content.error());
  BucketBackups backups;
  backups.location_ = *location;
  for (const s3::Object& file : content->files) {
    backups.other_.push_back({s3::Location{location->bucket, file.key}.url(), file.bytes});
  }
  for (const backup::HistoryFolder& folder : content->histories) {
    if (folder.version != backup::kBucketVersion) {
      return failed({Code::unimplemented,
                     fmt::format("it has format {}, and this version reads format {}: use a later "
                                 "one",
                                 folder.version, backup::kBucketVersion)});
    }
    auto listing = bucket.list(folder, Index{});
    if (!listing) return failed(listing.error());
    if (!listing->snapshots.empty()) backups.histories_.push_back({folder, std::move(*listing)});
  }
  std::ranges::sort(backups.histories_, {},
                    [](const History& each) { return each.listing.snapshots.front().end.time; });
  return backups;
}

s3::Location BucketBackups::place_of(const History& history, const Stored& object) const {
  return location_.below(backup::name_of(history.folder) + backup::name_of(object));
}

backup::Catalog BucketBackups::catalog() const {
  backup::Catalog catalog{.folder = location_.url(), .histories = {}, .other = other_};
  for (const History& history : histories_) {
    catalog.histories.push_back({origin_of(history.folder), {}, {}});
    for (const Stored& each : history.listing.snapshots) {
      catalog.histories.back().snapshots.push_back(
          {.path = place_of(history, each).url(), .bytes = each.bytes, .point = each.end});
    }
  }
  return catalog;
}

std::vector<std::vector<backup::Span>> BucketBackups::spans() const {
  std::vector<std::vector<backup::Span>> all;
  all.reserve(histories_.size());
  for (const History& history : histories_) all.push_back(backup::spans_of(history.listing));
  return all;
}

void BucketBackups::set_aside(History& history, const Stored& object, const std::string& fault) {
  const std::string url = place_of(history, object).url();
  other_.push_back({.path = url, .fault = fault});
  if (!damage_ || damage_->beyond < object.end.index) {
    damage_ = backup::Gap{object.end.index, url + " cannot be read: " + fault};
  }
  const std::string name = backup::name_of(object);
  std::erase_if(object.after ? history.listing.changes : history.listing.snapshots,
                [&](const Stored& each) {
                  return each.end.index == object.end.index && backup::name_of(each) == name;
                });
}

Status BucketBackups::check(const std::vector<pack::Identity>& identities, std::ostream& err) {
  if (histories_.empty()) {
    return Error{Code::not_found, location_.url() +
                                      " holds no backups of a server; `snapshot ls` "
                                      "lists its files"};
  }
  for (History& history : histories_) {
    std::vector<ObjectDownload> downloads;
    for (const auto* objects : {&history.listing.snapshots, &history.listing.changes}) {
      for (const Stored& each : *objects) downloads.push_back({place_of(history, each), each});
    }
    if (Status got = download_objects(downloads, identities, {}, err); !got) return got;
    for (const ObjectDownload& each : downloads) {
      if (!each.fault.empty()) set_aside(history, each.object, each.fault);
    }
  }
  std::erase_if(histories_, [](const History& each) { return each.listing.snapshots.empty(); });
  return {};
}

// Each history is that of another cluster, or of another life of one. Only the operator can choose.
Result<BucketBackups::History*> BucketBackups::choose(const std::string& id) {
  const std::string url = location_.url();
  if (histories_.empty()) {
    return Error{Code::not_found,
                 url + " holds no backups of a server" +
                     (other_.empty() ? "" : ". `snapshot ls` lists its files; name one of them")};
  }
  std::erase_if(histories_,
                [&](const History& each) { return !each.folder.history.starts_with(id); });
  if (histories_.size() == 1) return &histories_.front();
  if (histories_.empty()) {
    return Error{Code::not_found, url + " has no history " + id + "; `snapshot ls` lists them"};
  }
  std::string text = url + " holds backups of different histories. Choose one with --history:";
  for (const History& each : histories_) {
    const auto all = backup::spans_of(each.listing);
    text += fmt::format("\n  {}: from {} to {}", backup::describe(origin_of(each.folder)),
                        local_time(all.front().first.time), describe_state(all.back().last));
  }
  return Error{Code::failed_precondition, text};
}

Result<backup::Catalog> BucketBackups::download(const backup::Wanted& wanted,
                                                const std::vector<pack::Identity>& identities,
                                                const std::filesystem::path& scratch,
                                                const std::function<bool()>& is_cancelled,
                                                std::ostream& err) {
  const auto chosen = choose(wanted.history);
  if (!chosen) return chosen.error();
  History& history = **chosen;
  std::optional<Selection> selection;
  for (std::size_t known = SIZE_MAX; std::exchange(known, other_.size()) != other_.size();) {
    selection = backup::select_objects(history.listing, wanted);
    if (!selection) break;
    std::vector<ObjectDownload> downloads;
    for (const auto& objects : {{selection->snapshot}, selection->changes, selection->rivals}) {
      for (const Stored& each : objects) {
        const std::filesystem::path file = file_of(scratch, each);
        std::error_code ignored;
        if (std::filesystem::exists(file, ignored)) continue;
        downloads.push_back({place_of(history, each), each, file});
      }
    }
    const Status got = download_objects(downloads, identities, is_cancelled, err);
    if (!got) return got.error();
    for (const ObjectDownload& each : downloads) {
      if (!each.fault.empty()) set_aside(history, each.object, each.fault);
    }
  }
  if (!selection && damage_) return Error{Code::data_loss, damage_->why};
  if (!selection) {
    return Error{Code::out_of_range, "that state cannot be restored: the backups in " +
                                         location_.url() + " begin with " +
                                         describe_state(history.listing.snapshots.front().end)};
  }
  Status ready = check_rivals(scratch, *selection, wanted);
  if (ready) ready = arrange(scratch, history.folder.history, *selection);
  auto found = ready ? backup::read_catalog(scratch) : ready.error();
  if (!found) return found;
  found->folder = location_.url();
  found->is_from_bucket = true;
  found->damage = damage_;
  for (const backup::SnapshotInfo& each : other_) {
    if (each.fault.empty()) continue;
    found->leftovers.push_back(each.path.string() +
                               " cannot be read, and is left out: " + each.fault);
  }
  return found;
}

}  // namespace quorate::ctl::offline
