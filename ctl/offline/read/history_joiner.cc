#include "ctl/offline/read/history_joiner.h"

#include <algorithm>
#include <utility>

#include "common/fs/posix_disk.h"
#include "common/text/typed_time.h"
#include "ctl/offline/bucket_backups.h"
#include "ctl/offline/snapshot_rows.h"
#include "ctl/offline/wanted_state.h"

namespace quorate::ctl::offline {
namespace {

std::int64_t second_of(const backup::Point& point) {
  return std::chrono::system_clock::to_time_t(point.time);
}

backup::Wanted wanted_at(std::int64_t second, const std::string& history) {
  backup::Wanted wanted{.history = history, .needs_only_keys = true, .now = SystemClock{}.wall()};
  want_time(std::chrono::system_clock::from_time_t(second), wanted);
  return wanted;
}

}  // namespace

HistoryJoiner::HistoryJoiner(Scan& scan, const SpanQuery& query)
    : scan_{scan}, query_{query}, latest_{backup::horizon_of({.now = SystemClock{}.wall()})} {}

bool HistoryJoiner::is_before(const backup::Point& point) const {
  if (point.revision.value() <= query_.after) return true;
  return begin_ && (point.index <= begin_->earliest ||
                    (second_of(point) < query_.since && point.index <= begin_->first_pass));
}

bool HistoryJoiner::is_after(Index index, Clock::Wall time) const {
  return std::chrono::system_clock::to_time_t(time) > query_.until && index >= end_;
}

void HistoryJoiner::place_times(const std::string& id,
                                FunctionRef<backup::TimePlace(const backup::Wanted&)> place) {
  const auto find = [&](std::int64_t second) {
    backup::TimePlace found = place(wanted_at(second, id));
    if (found.is_unknown && !std::exchange(has_warned_of_clock_, true)) {
      scan_.warn(
          "a clock was wrong or was set back, so changes of that time may have other times. "
          "Look at " +
          found.readings + " too");
    }
    return found;
  };
  if (query_.since > 0) {
    const backup::TimePlace found = find(query_.since - 1);
    if (!begin_) begin_ = found;
    begin_->earliest = std::min(begin_->earliest, found.earliest);
    begin_->first_pass = std::min(begin_->first_pass, found.first_pass);
  }
  if (query_.until != INT64_MAX) end_ = std::max(end_, find(query_.until).latest);
}

bool HistoryJoiner::is_intact(const backup::SnapshotInfo& snapshot) {
  const auto [known, is_new] = is_intact_.try_emplace(snapshot.path);
  if (!is_new) return known->second;
  const Status intact = backup::check_snapshot(snapshot);
  if (!intact) scan_.warn(snapshot.path.string() + " is left out: " + intact.error().message);
  return known->second = intact.has_value();
}

Status HistoryJoiner::add_row(const BackupRow& row) {
  if (row.version == 0) {
    live_.erase(std::string{row.key});
  } else {
    live_.emplace(row.key);
  }
  const std::int64_t earliest = row.deleted_after != 0 ? row.deleted_after + 1 : row.revision;
  if (row.revision <= query_.after || earliest > query_.last) return {};
  return scan_.take(row);
}

// A compaction removes all rows of a deleted key. So if a key existed before a gap, and has no row
// up to the compaction that ends the gap, it was deleted in the gap.
Status HistoryJoiner::add_snapshot(const std::string& path) {
  const auto file = boltfile::File::open(path);
  if (!file) return file.error();
  const auto kept = kept_revisions(*file);
  if (!kept) return kept.error();
  const std::int64_t known = std::exchange(known_, std::max(known_, kept->last));
  std::set<std::string, std::less<>> missing;
  if (known == 0) {
    coverage_.is_compacted = kept->compacted - 1 > query_.after;
    if (!query_.has_survivors) query_.after = std::max(query_.after, kept->compacted - 1);
  } else if (kept->compacted > known) {
    coverage_.gaps.push_back({known, kept->compacted,
                              gap_ ? gap_->why : "they were compacted, and no archive has them"});
    missing = live_;
  }
  gap_.reset();
  const auto add_deletions = [&]() -> Status {
    for (const std::string& key : std::exchange(missing, {})) {
      Status added = add_row({.key = key, .revision = kept->compacted, .deleted_after = known});
      if (!added) return added;
    }
    return {};
  };
  Status read = scan_.read_snapshot(*file, INT64_MAX, [&](const BackupRow& row) -> Status {
    if (row.revision <= kept->compacted) {
      missing.erase(std::string{row.key});
    } else if (Status added = add_deletions(); !added) {
      return added;
    }
    return row.revision > known ? add_row(row) : Status{};
  });
  return read ? add_deletions() : read;
}

Status HistoryJoiner::add_base(const backup::SnapshotInfo& snapshot) {
  if (is_before(snapshot.point))
    query_.after = std::max(query_.after, snapshot.point.revision.value());
  reached_ = snapshot.point.index;
  is_past_time_ = is_after(snapshot.point.index, snapshot.point.time);
  if (is_past_time_ && known_ == 0) {
    scan_.warn("the backups begin after the requested range, with " +
               backup::describe(snapshot.point));
  }
  latest_.add(snapshot.point.time, backup::TimeOf::state);
  return add_snapshot(snapshot.path.string());
}

Result<Index> HistoryJoiner::add_archive(const backup::History& history,
                                         const backup::Point& from) {
  PosixDisk disk;
  const auto take_block = [&](const backup::Point& before, const backup::BlockHead& head,
                              std::string_view payload) -> Result<bool> {
    const bool is_dated = backup::timing_of(payload) != backup::Timing::late;
    const std::int64_t time = is_dated ? second_of(head.end) : 0;
    if (is_dated && is_after(before.index, head.end.time)) is_past_time_ = true;
    if (is_done()) return false;
    if (is_before(head.end)) query_.after = std::max(query_.after, head.end.revision.value());
    Status read = backup::parse_rows(payload, [&](const mvcc::StoredRow& row) {
      const bool is_taken = row.fields.revision.main.value() > known_ && scan_.selects(row.key);
      return is_taken ? add_row(row_of(row, time)) : Status{};
    });
    if (read) {
      read = backup::parse_entries(payload, [&](backup::ArchivedEntry entry) {
        for (auto& node : entry.nodes) scan_.v2_keys().add(std::move(node));
      });
    }
    if (read) read = scan_.advance(backup::kBlockHeadBytes + payload.size());
    if (!read) return read.error();
    known_ = std::max(known_, head.end.revision.value());
    latest_.add(head.end.time, backup::kind_of_time(payload));
    return true;
  };
  const auto end = backup::walk_archive(disk, history.segments, from, take_block);
  if (!end) return end.error();
  if (end->reached.index > reached_ || (end->reached.index == reached_ && end->gap)) {
    reached_ = end->reached.index;
    gap_ = end->gap;
  }
  return end->reached.index;
}

Status HistoryJoiner::add_catalog(const backup::Catalog& catalog, const std::string& id) {
  std::multimap<Index, std::pair<const backup::History*, const backup::SnapshotInfo*>> starts;
  for (const backup::History& history : catalog.histories) {
    if (!history.origin.history.starts_with(id)) continue;
    for (const backup::Segment& segment : history.segments) scan_.expect(segment.bytes);
    auto first = history.snapshots.end() - 1;
    while (first != history.snapshots.begin() && !(is_before(first->point) && is_intact(*first)))
      --first;
    for (; first != history.snapshots.end(); ++first) {
      starts.emplace(first->point.index, std::pair{&history, &*first});
    }
  }
  std::map<const backup::History*, Index> walked;
  for (const auto& [index, start] : starts) {
    const auto& [history, snapshot] = start;
    if (is_done()) break;
    if (walked.contains(history) && index <= walked[history]) continue;
    if (known_ == 0 || index > reached_) {
      if (!is_intact(*snapshot)) continue;
      if (Status added = add_base(*snapshot); !added) return added;
    }
    const auto end = add_archive(*history, snapshot->point);
    if (!end) return end.error();
    walked[history] = *end;
  }
  return {};
}

// The plan for the newest state refuses histories that do not belong together, and names the files
// that are left out.
Status HistoryJoiner::add_directory(const ReaderOptions& options) {
  const auto state = plan_state(options.argument, {.history = options.history, .ignores_gap = true},
                                options.source, scan_.signal_catcher(), scan_.err());
  if (!state) return state.error();
  for (const std::string& warning : state->plan.warnings) scan_.warn(warning);
  is_intact_[state->plan.base.path] = true;
  for (const backup::History& each : state->catalog.histories) {
    if (!each.origin.history.starts_with(options.history)) continue;
    place_times(options.history,
                [&](const backup::Wanted& wanted) { return backup::place_time(each, wanted); });
  }
  return add_catalog(state->catalog, options.history);
}

Status HistoryJoiner::add_bucket(const ReaderOptions& options) {
  const auto identities = pack::read_identities(options.source.identity_files);
  if (!identities) return identities.error();
  auto bucket = BucketBackups::open(options.argument);
  if (!bucket) return bucket.error();
  const std::function<bool()> is_cancelled = scan_.signal_catcher();
  (void)is_cancelled();
  const auto scratch = ScratchDirectory::create_in(options.source.scratch_directory());
  if (!scratch) return scratch.error();
  scan_.hide_progress();  // the download shows it
  const DownloadOptions download{*identities, scratch->path(), is_cancelled, scan_.err()};
  place_times(options.history,
              [&](const backup::Wanted& wanted) { return bucket->place_time(wanted, download); });
  backup::Wanted end{.history = options.history};
  if (query_.until != INT64_MAX) end = wanted_at(query_.until, options.history);
  if (query_.last != INT64_MAX) end.revision = Revision{query_.last};
  end.place.earliest = end_;
  const auto take = [&](const backup::Catalog& catalog) -> Result<Index> {
    if (const Status added = add_catalog(catalog, options.history); !added) return added.error();
    return is_done() ? Index{UINT64_MAX} : reached_;
  };
  const auto warnings = bucket->download_spans(
      [this](const backup::Point& point) { return is_before(point); }, end, download, take);
  if (!warnings) return warnings.error();
  for (const std::string& warning : *warnings) scan_.warn(warning);
  return {};
}

Coverage HistoryJoiner::finish() {
  std::erase_if(coverage_.gaps, [&](const PastGap& gap) { return gap.last <= query_.after; });
  if (is_done()) return coverage_;
  if (gap_) coverage_.gaps.push_back({known_, 0, gap_->why});
  coverage_.last_revision = known_;
  // An empty list from a stale copy must not pass for a time without changes.
  const bool has_end = query_.last != INT64_MAX || query_.until != INT64_MAX;
  const Clock::Wall latest = latest_.value();
  const bool has_time = latest != Clock::Wall{};
  const bool begins_later =
      known_ < query_.after ||
      (has_time && std::chrono::system_clock::to_time_t(latest) < query_.since);
  if (has_end || begins_later) {
    scan_.warn("the backups end before the requested range does, with revision " +
               std::to_string(known_) + (has_time ? " of " + local_time(latest) : ""));
  }
  return coverage_;
}

}  // namespace quorate::ctl::offline
