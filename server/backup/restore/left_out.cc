#include "server/backup/restore/left_out.h"

#include <algorithm>
#include <functional>

#include "common/fs/posix_disk.h"
#include "common/text/typed_time.h"

namespace quorate::backup {
namespace {

constexpr std::size_t kNamedFilesMax = 10;

std::vector<HistoryEnd> history_ends(const Catalog& catalog) {
  if (catalog.is_from_bucket) return catalog.ends;
  std::vector<HistoryEnd> ends;
  ends.reserve(catalog.histories.size());
  for (const History& each : catalog.histories) ends.push_back({each.origin, last_point_of(each)});
  return ends;
}

// True unless the archive shows that only keys changed from the plan's revision to the next one.
bool may_change_before_next_revision(const RestorePlan& plan) {
  PosixDisk disk;
  bool is_changed = plan.drops_entries;
  bool is_past = false;
  const auto end = walk_archive(
      disk, plan.segments, plan.end,
      [&](const Point&, const BlockHead& head, std::string_view payload) -> Result<bool> {
        const Status parsed = parse_entries(payload, [&](const ArchivedEntry& entry) {
          if (entry.index > plan.end.index && entry.revision_before == plan.end.revision) {
            is_changed = true;
          }
        });
        if (!parsed) return parsed.error();
        is_past = head.end.revision > plan.end.revision;
        return !is_past && !is_changed;
      });
  return !end || is_changed || !is_past;
}

void name_later_changes(const RestorePlan& plan, const Point& last,
                        std::vector<std::string>& warnings) {
  const auto name_entries = [&](const std::string& end, const char* advice) {
    warnings.push_back("later Raft log entries are left out, up to " + end +
                       ". They created no revision, but may have changed authentication, users, "
                       "roles, leases or v2 keys. " +
                       advice);
  };
  if (last.revision > plan.end.revision) {
    warnings.push_back("later changes are left out: this history continues to " + describe(last));
    if (plan.stops_at_revision && may_change_before_next_revision(plan)) {
      name_entries("revision " + std::to_string(plan.end.revision.next().value()),
                   "With a --time just before that revision, the restore includes them");
    }
  } else if (last.index > plan.end.index || plan.drops_entries) {
    name_entries(local_time(last.time),
                 "Without --revision, --time and --point, the restore includes them");
  }
}

// Log indexes compare only within one cluster. Even there, a member that went on alone may have a
// later state with a lower index.
void name_other_histories(const RestorePlan& plan, const Catalog& catalog, const Point& last,
                          const std::vector<HistoryEnd>& ends, std::vector<std::string>& warnings) {
  for (const auto& [origin, end] : ends) {
    if (origin.history == plan.base.origin.history) continue;
    const bool is_peer = !catalog.is_from_bucket && !may_differ(origin, plan.base.origin);
    const bool is_newer = is_peer ? end.index > last.index || (end.index < last.index &&
                                                               end.time > last.time + kLongSilence)
                                  : end.time > plan.end.time;
    if (!is_newer) continue;
    warnings.push_back(describe(origin) + " is left out, and reaches further, to " + describe(end));
  }
}

// A file's time comes from another clock than the state's.
bool may_be_later(const ForeignFile& file, const RestorePlan& plan) {
  return file.written + kLongSilence > plan.end.time;
}

void name_files(const RestorePlan& plan, const Catalog& catalog,
                std::vector<std::string>& warnings) {
  std::vector<ForeignFile> files = catalog.foreign;
  std::erase_if(files, [&](const ForeignFile& each) { return !may_be_later(each, plan); });
  for (const SnapshotInfo& each : catalog.other) {
    const Point& saved = each.point;
    const bool is_same =
        saved.index == plan.end.index && saved.revision == plan.end.revision && !plan.drops_entries;
    if (!each.fault.empty() || is_same) continue;
    const ForeignFile file = foreign_file(each.path);
    const bool is_ahead = saved.index >= plan.end.index || saved.revision > plan.end.revision;
    if (is_ahead || may_be_later(file, plan)) files.push_back(file);
  }
  std::ranges::stable_sort(files, std::greater{}, &ForeignFile::written);
  for (std::size_t at = 0; at < std::min(files.size(), kNamedFilesMax); ++at) {
    warnings.push_back(files[at].path.string() + " of " + local_time(files[at].written) +
                       " is left out, and may be newer than the restored state. If it is a "
                       "snapshot, name it as the source to restore it");
  }
  if (files.size() <= kNamedFilesMax) return;
  warnings.push_back(std::to_string(files.size() - kNamedFilesMax) +
                     " more files are left out, and may be newer; `snapshot ls` lists them");
}

}  // namespace

std::vector<std::string> left_out_by(const RestorePlan& plan, const Catalog& catalog,
                                     const Wanted& wanted) {
  const std::vector<HistoryEnd> ends = history_ends(catalog);
  Point last = plan.end;
  for (const HistoryEnd& each : ends) {
    if (each.origin.history == plan.base.origin.history) last = each.point;
  }
  std::vector<std::string> warnings;
  if (wanted.warns_of_later_changes) name_later_changes(plan, last, warnings);
  name_other_histories(plan, catalog, last, ends, warnings);
  name_files(plan, catalog, warnings);
  return warnings;
}

}  // namespace quorate::backup
