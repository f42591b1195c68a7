#include "ctl/offline/bucket_backups.h"

#include <algorithm>
#include <charconv>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/typed_time.h"
#include "ctl/offline/bucket_segments.h"
#include "server/backup/bucket/bucket_folder.h"
#include "server/backup/restore/archive_times.h"
#include "server/backup/restore/archived_changes.h"
#include "server/backup/restore/rivals.h"
#include "server/backup/restore/unfinished_copy.h"

namespace quorate::ctl::offline {
namespace {

using backup::Selection;
using backup::Stored;

backup::Origin origin_of(const backup::HistoryFolder& folder) {
  return {folder.history, {}, folder.cluster, {}};
}

// Other folders may be many, and belong to somebody else.
constexpr std::size_t kForeignFoldersMax = 20;
// Retention could outrun a slow download forever.
constexpr int kRelistCountMax = 5;

std::filesystem::path file_of(const std::filesystem::path& scratch, const Stored& object) {
  const std::filesystem::path name = std::filesystem::path{backup::name_of(object)}.filename();
  return scratch / (name.string() + ".db");
}

// The scratch directory holds one snapshot at a time.
void clear_scratch(const std::filesystem::path& scratch) {
  std::error_code ignored;
  for (const auto& each : std::filesystem::directory_iterator{scratch, ignored}) {
    std::filesystem::remove(each.path(), ignored);
  }
}

bool has_fault(const ObjectDownload& download) {
  return !download.fault.empty();
}

bool is_all_encrypted(const Selection& selection) {
  return selection.snapshot.is_encrypted &&
         std::ranges::all_of(selection.changes, &Stored::is_encrypted) &&
         std::ranges::all_of(selection.rivals, &Stored::is_encrypted);
}

std::vector<backup::Segment> segments_of(const std::vector<Stored>& objects,
                                         std::size_t first_number,
                                         const std::shared_ptr<backup::SegmentSource>& source) {
  std::vector<backup::Segment> segments;
  segments.reserve(objects.size());
  for (const Stored& each : objects) {
    segments.push_back({.path = {},
                        .number = first_number + segments.size(),
                        .bytes = each.bytes,
                        .after = each.after,
                        .source = source,
                        .end = each.end});
  }
  return segments;
}

// Downloads each object on its own, so that one failure does not stop the others. An old object may
// need a former key, or have an archive storage class.
class SingleObjects final : public backup::SegmentSource {
 public:
  // The referenced arguments must outlive this source.
  SingleObjects(const BackupPrefix& prefix, std::string folder, const std::vector<Stored>& objects,
                const DownloadOptions& options)
      : prefix_{prefix}, folder_{std::move(folder)}, objects_{objects}, options_{options} {}

  Result<std::string_view> read(std::span<const backup::Segment> upcoming) override {
    const Stored& object = objects_[upcoming.front().number];
    const backup::Segment only{.path = {}, .bytes = object.bytes};
    auto content =
        current_.emplace(prefix_, folder_, std::vector{object}, options_).read({&only, 1});
    (void)current_->end_first_pass();
    return content;
  }
  [[nodiscard]] std::string name_of(const backup::Segment& segment) const override {
    return prefix_.place_of(folder_ + backup::name_of(objects_[segment.number]));
  }

 private:
  const BackupPrefix& prefix_;
  std::string folder_;
  const std::vector<Stored>& objects_;
  const DownloadOptions& options_;
  std::optional<BucketSegments> current_;
};

Status check_rivals(const std::vector<backup::Segment>& chain,
                    const std::vector<backup::Segment>& rivals, const backup::Wanted& wanted,
                    const std::string& advice) {
  const auto found = backup::first_difference(chain, rivals);
  if (!found) return found.error();
  const std::optional<Revision>& revision = *found;
  if (!revision || (wanted.revision && *wanted.revision < *revision)) return {};
  return Error{
      Code::failed_precondition,
      fmt::format("split brain: two copies of a cluster have written to this history, and they "
                  "differ from revision {} on. Restore an earlier --revision{}",
                  revision->value(), advice)};
}

// Reads the changes as a restore of the newest state does, and writes nothing.
Status try_restore(const backup::Catalog& catalog) {
  const auto plan = backup::plan_restore(catalog, {});
  if (!plan) return plan.error();
  return backup::ArchivedChanges{*plan}.check();
}

// A snapshot that was unpacked from the history has a label, which says more than the file's time.
// It matters only if it is ahead of the selection, as after `zstd -d --rm`.
void identify_unpacked(const std::string& history, const Selection& selection,
                       backup::Catalog& catalog) {
  const Stored& last = selection.changes.empty() ? selection.snapshot : selection.changes.back();
  std::erase_if(catalog.foreign, [&](const backup::ForeignFile& file) {
    if (file.path.extension() != ".db" || file.bytes == 0) return false;
    backup::SnapshotInfo info = backup::snapshot_info(file.path);
    if (info.origin.history != history) return false;
    if (info.point.index > last.end.index) catalog.other.push_back(std::move(info));
    return true;
  });
}

}  // namespace

std::string prefixes_with_backups(const s3::Location& location) {
  const auto urls = backup::BucketFolder{location, {.attempt_count = 1}}.find_prefixes();
  return urls.empty() ? "" : fmt::format("These prefixes have backups: {}", fmt::join(urls, ", "));
}

std::string prefix_above(const std::filesystem::path& place) {
  for (const std::filesystem::path& each : {place, place.parent_path()}) {
    const auto folder = backup::parse_history_folder(each.filename().string() + '/');
    if (!folder) continue;
    return fmt::format(
        "It is only a part of a prefix: name {} instead, and for a restore add --history={}",
        each.parent_path().string(), folder->history);
  }
  return {};
}

Status check_copies_within(const backup::Catalog& catalog, const backup::Wanted& wanted,
                           const backup::RestorePlan& plan) {
  if (!wanted.is_newest()) return {};
  std::set<std::filesystem::path> places;  // the catalog has only some files of a large folder
  for (const auto& file : catalog.foreign) places.insert(file.path.parent_path().parent_path());
  for (const std::filesystem::path& place : places) {
    const auto folder = backup::parse_history_folder(place.filename().string() + '/');
    if (!folder || !folder->history.starts_with(wanted.history)) continue;
    const auto end = end_of_copy(place);
    if (!end) return end.error();
    if (end->index <= plan.end.index && end->revision <= plan.end.revision) continue;
    const std::string& own = plan.base.origin.history;
    return Error{Code::failed_precondition,
                 fmt::format("{} is a copy from a bucket, and continues beyond {}. To restore it, "
                             "name {} and add --history={}. To leave it out, {}",
                             place.string(), backup::describe(plan.end),
                             place.parent_path().string(), folder->history,
                             own == folder->history ? "name " + plan.base.path.string()
                                                    : "add --history=" + own)};
  }
  return {};
}

Result<BucketBackups> BucketBackups::open(const std::string& argument) {
  auto prefix = BackupPrefix::open(argument);
  if (!prefix) return prefix.error();
  const auto top = prefix->top();
  if (!top) return top.error();
  BucketBackups backups{std::move(*prefix)};
  for (const backup::ForeignFile& file : top->files) backups.add_foreign(file);
  std::vector<std::string> others;
  for (const std::string& name : top->folders) {
    const auto folder = backup::parse_history_folder(name);
    if (!folder) others.push_back(name);
    const Status added = folder ? backups.add_history(*folder) : Status{};
    if (!added) return added.error();
  }
  if (const auto& location = backups.prefix_.location(); others.size() == top->folders.size()) {
    if (location && !others.empty()) backups.elsewhere_ = prefixes_with_backups(*location);
    if (backups.elsewhere_.empty()) backups.elsewhere_ = prefix_above(backups.prefix_.place_of());
    if (top->files.empty() && !backups.elsewhere_.empty()) return backups.no_backups();
    return backups;
  }
  for (std::size_t at = 0; at < std::min(others.size(), kForeignFoldersMax); ++at) {
    const auto add = [&](backup::ForeignFile file) { backups.add_foreign(std::move(file)); };
    // The credentials may be good for the backups only.
    (void)backups.prefix_.visit(others[at], add, backup::kForeignFilesMax);
  }
  std::ranges::sort(backups.histories_, {},
                    [](const History& each) { return each.listing.snapshots.front().end.time; });
  return backups;
}

void BucketBackups::add_foreign(backup::ForeignFile file) {
  file.path = prefix_.place_of(file.path.string());
  if (backup::copy_target(file.path.filename().string()).find(".db") != std::string::npos) {
    return warnings_.push_back(backup::harmless_leftover(file.path));
  }
  foreign_.push_back(std::move(file));
}

// A leftover is a fault only if it shows that the end of the history is missing. Objects that are
// missing before the end make a gap.
void BucketBackups::add_stray(const backup::ForeignFile& file, Index last, History& history) {
  // rclone cuts long names, so only the index at the beginning is read.
  constexpr std::ptrdiff_t kIndexDigits = 16;
  const std::string target = backup::copy_target(file.path.filename().string());
  std::uint64_t index = 0;
  const auto read = std::from_chars(target.data(), target.data() + target.size(), index, 16);
  if (read.ptr - target.data() != kIndexDigits) return add_foreign(file);
  const std::string place = prefix_.place_of(file.path.string());
  if (Index{index} <= last && !history.listing.snapshots.empty()) {
    return warnings_.push_back(backup::harmless_leftover(place));
  }
  other_.push_back({.path = place, .fault = backup::unfinished_copy_of(target)});
  history.missing_end =
      backup::Gap{Index{index}, place + " cannot be read: " + other_.back().fault};
}

Status BucketBackups::add_history(const backup::HistoryFolder& folder) {
  if (folder.version != backup::kBucketVersion) {
    return Error{
        Code::unimplemented,
        fmt::format("{}: it has format {}, and this version reads format {}: use a newer release",
                    prefix_.place_of(), folder.version, backup::kBucketVersion)};
  }
  History history{folder, {}};
  std::vector<backup::ForeignFile> strays;
  const auto add = [&](backup::ForeignFile file) { strays.push_back(std::move(file)); };
  if (Status listed = list(history, add); !listed) return listed;
  backup::Point last{};
  for (const auto* objects : {&history.listing.changes, &history.listing.snapshots}) {
    for (const Stored& each : *objects) {
      if (each.end.index >= last.index) last = each.end;
    }
  }
  for (const backup::ForeignFile& file : strays) add_stray(file, last.index, history);
  if (!history.listing.snapshots.empty()) {
    ends_.push_back({origin_of(folder), last});
    histories_.push_back(std::move(history));
  } else if (!history.listing.changes.empty()) {
    orphans_.push_back({origin_of(folder), last});
    warnings_.push_back(
        fmt::format("{} has changes up to {}, but no snapshot, so it cannot be restored",
                    backup::describe(origin_of(folder)), backup::describe(last)));
  }
  return {};
}

std::string BucketBackups::name_of(const History& history, const Stored& object) {
  return backup::name_of(history.folder) + backup::name_of(object);
}

backup::Catalog BucketBackups::catalog() const {
  backup::Catalog catalog{.folder = prefix_.place_of(),
                          .histories = {},
                          .other = other_,
                          .leftovers = warnings_,
                          .foreign = foreign_};
  if (histories_.empty() && ((other_.empty() && foreign_.empty()) || !elsewhere_.empty())) {
    catalog.leftovers.push_back(no_backups().message);
  }
  for (const History& history : histories_) {
    catalog.histories.push_back({origin_of(history.folder), {}, {}});
    for (const Stored& each : history.listing.snapshots) {
      catalog.histories.back().snapshots.push_back(
          {.path = prefix_.place_of(name_of(history, each)),
           .bytes = each.bytes,
           .point = each.end});
    }
  }
  return catalog;
}

std::vector<std::vector<backup::Span>> BucketBackups::spans() const {
  std::vector<std::vector<backup::Span>> all;
  all.reserve(histories_.size());
  for (const History& history : histories_)
    all.push_back(backup::spans_of(history.listing, SystemClock{}.wall()));
  return all;
}

bool BucketBackups::is_encrypted() const {
  return std::ranges::any_of(histories_, [](const History& each) {
    return std::ranges::any_of(each.listing.snapshots, &Stored::is_encrypted);
  });
}

void BucketBackups::set_aside(const History& history, const Stored& object,
                              const std::string& fault) {
  const std::string url = prefix_.place_of(name_of(history, object));
  other_.push_back({.path = url, .fault = fault});
  if (!corruption_ || corruption_->beyond < object.end.index) {
    corruption_ = backup::Gap{object.end.index, url + " cannot be read: " + fault};
  }
}

Status BucketBackups::list(History& history, BackupPrefix::TakeFile take_stray) {
  const std::string folder = backup::name_of(history.folder);
  history.listing = {};
  Status listed = prefix_.visit(folder, [&](backup::ForeignFile file) {
    auto object = backup::parse_stored(file.path.string().substr(folder.size()));
    if (!object) return take_stray(std::move(file));
    object->bytes = file.bytes;
    (object->after ? history.listing.changes : history.listing.snapshots).push_back(*object);
  });
  backup::sort_by_name(history.listing);
  return listed;
}

Result<bool> BucketBackups::take_faults(History& history,
                                        const std::vector<ObjectDownload>& downloads) {
  if (std::ranges::none_of(downloads, has_fault)) return false;
  const auto kinds = {&history.listing.snapshots, &history.listing.changes};
  std::set<std::string> deleted;
  for (const ObjectDownload& each : downloads) {
    if (each.is_missing && history.relist_count < kRelistCountMax) {
      deleted.insert(backup::name_of(each.object));
    }
  }
  if (!deleted.empty()) {
    ++history.relist_count;
    if (const Status again = list(history, [](const auto&) {}); !again) return again.error();
    for (const auto* objects : kinds) {
      for (const Stored& each : *objects) deleted.erase(backup::name_of(each));
    }
  }
  for (const ObjectDownload& each : downloads) {
    if (!has_fault(each) || deleted.contains(backup::name_of(each.object))) continue;
    set_aside(history, each.object, each.fault);
  }
  std::set<std::string_view> faulty;
  for (const backup::SnapshotInfo& each : other_) faulty.insert(each.path.native());
  for (auto* objects : kinds) {
    std::erase_if(*objects, [&](const Stored& each) {
      return faulty.contains(prefix_.place_of(name_of(history, each)));
    });
  }
  return true;
}

Error BucketBackups::no_backups() const {
  std::string text = prefix_.place_of() + " holds no backups of a server";
  if (!elsewhere_.empty()) return {Code::not_found, text + ". " + elsewhere_};
  for (const std::string& warning : warnings_) text += "; " + warning;
  if (!other_.empty()) text += "; " + other_.back().path.string() + ": " + other_.back().fault;
  if (!foreign_.empty()) text += ". `snapshot ls` lists its files; name one of them";
  return {Code::not_found, text};
}

Status BucketBackups::read_all(History& history, const DownloadOptions& options) {
  const backup::Listing& listing = history.listing;
  for (std::set<std::string> read;;) {
    clear_scratch(options.scratch);
    std::vector<ObjectDownload> downloads;
    downloads.reserve(listing.snapshots.size() + listing.changes.size());
    for (const auto* objects : {&listing.snapshots, &listing.changes}) {
      for (const Stored& each : *objects) {
        if (read.contains(backup::name_of(each))) continue;
        const bool is_kept = !each.after && &each == &objects->back();
        downloads.push_back({each});
        if (is_kept) downloads.back().file = file_of(options.scratch, each);
      }
    }
    const Status got =
        download_objects(prefix_, backup::name_of(history.folder), downloads, options);
    const auto has_changed = got ? take_faults(history, downloads) : got.error();
    if (!has_changed) return has_changed.error();
    if (!*has_changed) return {};
    for (const ObjectDownload& each : downloads) read.insert(backup::name_of(each.object));
  }
}

Result<BucketBackups::Checked> BucketBackups::check(const DownloadOptions& options) {
  if (histories_.empty()) return no_backups();
  std::string refusal;
  for (History& history : histories_) {
    if (const Status read = read_all(history, options); !read) return read.error();
    if (!refusal.empty() || corruption_ || history.listing.snapshots.empty()) continue;
    const Status tried = download_history(
        history, {}, options, [](const backup::Catalog& found) { return try_restore(found); });
    if (!tried) refusal = "history " + history.folder.history + ": " + tried.error().message;
  }
  std::erase_if(histories_, [](const History& each) { return each.listing.snapshots.empty(); });
  if (histories_.empty() && !corruption_) return no_backups();
  return Checked{refusal};
}

// Each history is that of another cluster, or of another life of one. Only the operator can choose.
Result<BucketBackups::History*> BucketBackups::choose(const std::string& id) {
  const std::string url = prefix_.place_of();
  if (histories_.empty()) return no_backups();
  std::vector<History*> named;
  for (History& each : histories_) {
    if (each.folder.history.starts_with(id)) named.push_back(&each);
  }
  if (named.size() == 1) return named.front();
  if (named.empty()) {
    return Error{Code::not_found, url + " has no history " + id + "; `snapshot ls` lists them"};
  }
  std::string text = url + " holds backups of different histories. Choose one with --history:";
  for (const History* each : named) {
    const auto all = backup::spans_of(each->listing, SystemClock{}.wall());
    text += fmt::format("\n  {}: from {} to {}", backup::describe(origin_of(each->folder)),
                        local_time(all.front().first.time), backup::describe(all.back().last));
  }
  return Error{Code::failed_precondition, text};
}

// The download reports a history that cannot be chosen.
backup::TimePlace BucketBackups::place_time(const backup::Wanted& wanted,
                                            const DownloadOptions& options) {
  const auto chosen = choose(wanted.history);
  if (!chosen) return {};
  const History& history = **chosen;
  const std::vector<Stored> objects = backup::changes_in_order(history.listing.changes);
  const auto source =
      std::make_shared<SingleObjects>(prefix_, backup::name_of(history.folder), objects, options);
  backup::History named{origin_of(history.folder), {}, segments_of(objects, 0, source)};
  named.snapshots.reserve(history.listing.snapshots.size());
  for (const Stored& each : history.listing.snapshots) {
    named.snapshots.push_back({.path = {}, .point = each.end});
  }
  return backup::place_time(named, wanted);
}

Status BucketBackups::download(const backup::Wanted& wanted, const DownloadOptions& options,
                               Read read) {
  const auto chosen = choose(wanted.history);
  if (!chosen) return chosen.error();
  return download_history(**chosen, wanted, options, read);
}

Result<std::vector<std::string>> BucketBackups::download_spans(
    FunctionRef<bool(const backup::Point&)> is_before, const backup::Wanted& end,
    const DownloadOptions& options, FunctionRef<Result<Index>(const backup::Catalog&)> take) {
  const auto chosen = choose(end.history);
  if (!chosen) return chosen.error();
  const std::vector<Stored>& snapshots = (*chosen)->listing.snapshots;
  for (std::optional<Index> reached;;) {
    auto next = std::ranges::find_if(
        snapshots, [&](const Stored& each) { return !reached || each.end.index > *reached; });
    if (next == snapshots.end()) break;
    while (next + 1 != snapshots.end() && is_before(next[1].end)) ++next;
    const Index base = next->end.index;
    const bool is_last = (end.revision && next->end.revision >= *end.revision) ||
                         (end.time && next->end.time > *end.time && base >= end.place.earliest);
    backup::Wanted wanted = is_last ? backup::Wanted{.index = base} : end;
    wanted.base = base;
    const auto read = [&](const backup::Catalog& found) -> Status {
      const auto taken = take(found);
      if (!taken) return taken.error();
      reached = std::max(base, *taken);
      return {};
    };
    const Status span = download_history(**chosen, wanted, options, read);
    const bool is_base_gone =
        std::ranges::none_of(snapshots, [&](const Stored& each) { return each.end.index == base; });
    if (!span && is_base_gone && !snapshots.empty()) continue;
    if (!span) return span.error();
  }
  std::vector<std::string> warnings = warnings_;
  for (const backup::SnapshotInfo& each : other_) {
    warnings.push_back(each.path.string() + " cannot be read, and is skipped: " + each.fault);
  }
  return warnings;
}

std::string BucketBackups::advice_on_rivals(const History& history) const {
  const auto later = std::ranges::find_if(histories_, [&](const History& each) {
    return &each > &history && each.folder.cluster == history.folder.cluster;
  });
  if (later != histories_.end()) return ", or the later history " + later->folder.history;
  return ". If the right cluster still runs, give it another prefix in --backup-url";
}

Status BucketBackups::download_history(History& history, const backup::Wanted& wanted,
                                       const DownloadOptions& options, Read read) {
  while (const auto selection = backup::select_objects(history.listing, wanted)) {
    auto downloads = download_snapshot(history, selection->snapshot, options);
    if (downloads && std::ranges::none_of(*downloads, has_fault)) {
      downloads = read_selection(history, *selection, wanted, options, read);
    }
    const auto has_changed = downloads ? take_faults(history, *downloads) : downloads.error();
    if (!has_changed) return has_changed.error();
    if (!*has_changed) return {};
  }
  if (corruption_) return Error{Code::data_loss, corruption_->why};
  if (wanted.base) return backup::base_is_gone(prefix_.place_of());
  if (history.listing.snapshots.empty()) return no_backups();
  return Error{Code::out_of_range, "that state cannot be restored: the backups in " +
                                       prefix_.place_of() + " begin with " +
                                       backup::describe(history.listing.snapshots.front().end)};
}

Result<std::vector<ObjectDownload>> BucketBackups::download_snapshot(
    const History& history, const Stored& snapshot, const DownloadOptions& options) {
  std::vector<ObjectDownload> downloads{{snapshot, file_of(options.scratch, snapshot)}};
  if (std::error_code ignored; std::filesystem::exists(downloads.front().file, ignored)) {
    return downloads;
  }
  clear_scratch(options.scratch);
  const Status got = download_objects(prefix_, backup::name_of(history.folder), downloads, options);
  if (!got) return got.error();
  return downloads;
}

Result<std::vector<ObjectDownload>> BucketBackups::read_selection(const History& history,
                                                                  const Selection& selection,
                                                                  const backup::Wanted& wanted,
                                                                  const DownloadOptions& options,
                                                                  Read read) {
  std::vector<Stored> objects = selection.changes;
  objects.insert(objects.end(), selection.rivals.begin(), selection.rivals.end());
  const auto source = std::make_shared<BucketSegments>(prefix_, backup::name_of(history.folder),
                                                       std::move(objects), options);
  const std::vector<backup::Segment> rivals =
      segments_of(selection.rivals, selection.changes.size(), source);
  std::vector<backup::Segment> chain = segments_of(selection.changes, 0, source);
  Status done = check_rivals(chain, rivals, wanted, advice_on_rivals(history));
  if (done) {
    const auto found = catalog_of(history, selection, std::move(chain), options);
    done = found ? read(*found) : found.error();
  }
  // A faulty object may be the cause of a failure, so it comes first.
  auto faulty = source->end_first_pass();
  if (faulty && faulty->empty() && !done) return done.error();
  return faulty;
}

Result<backup::Catalog> BucketBackups::catalog_of(const History& history,
                                                  const Selection& selection,
                                                  std::vector<backup::Segment> segments,
                                                  const DownloadOptions& options) const {
  auto found = backup::read_catalog(options.scratch);
  if (!found) return found;
  if (!found->histories.empty() && found->histories[0].origin.history == history.folder.history) {
    found->histories[0].segments = std::move(segments);
  } else if (!segments.empty()) {
    found->other.push_back({.path = prefix_.place_of(backup::name_of(history.folder)),
                            .fault = std::string{backup::kOrphanFault}});
  }
  // The histories of a bucket have no Raft log in common, so only their times compare.
  Clock::Wall newest;
  for (const backup::HistoryEnd& each : ends_) newest = std::max(newest, each.point.time);
  for (const auto& [origin, end] : orphans_) {
    if (end.time <= newest) continue;
    found->other.push_back(
        {.path = prefix_.place_of(backup::name_of({origin.cluster, origin.history})),
         .fault = std::string{backup::kOrphanFault}});
  }
  found->folder = prefix_.place_of();
  found->is_from_bucket = true;
  found->corruption = history.missing_end ? history.missing_end : corruption_;
  found->ends = ends_;
  found->foreign = foreign_;
  if (!prefix_.location()) identify_unpacked(history.folder.history, selection, *found);
  found->leftovers = warnings_;
  if (!options.identities.empty() && !is_all_encrypted(selection)) {
    found->leftovers.push_back("--identity is given, but " + prefix_.place_of() +
                               " holds backups that are not encrypted: check the server's "
                               "--backup-recipients");
  }
  for (const backup::SnapshotInfo& each : other_) {
    if (each.fault.empty()) continue;
    found->leftovers.push_back(each.path.string() +
                               " cannot be read, and is skipped: " + each.fault);
  }
  return found;
}

}  // namespace quorate::ctl::offline
