#include "ctl/offline/past_keys.h"

#include <algorithm>
#include <map>
#include <ostream>
#include <utility>

#include <fmt/format.h>

#include "common/fs/posix_disk.h"
#include "ctl/offline/bucket_backups.h"
#include "ctl/offline/wanted_state.h"
#include "ctl/shell/io/interruption.h"
#include "ctl/shell/io/transfer_progress.h"
#include "server/backup/restore/archived_changes.h"

namespace quorate::ctl::offline {
namespace {

// Picks the changes of some keys from snapshots and archives.
class Scan {
 public:
  using Take = std::function<void(mvccpb::Event event, std::int64_t time)>;
  Scan(std::string key, Match match, std::ostream& err, Take take)
      : key_{std::move(key)},
        match_{match},
        take_{std::move(take)},
        err_{err},
        progress_{"reading", Unit::bytes, err} {}

  void expect(std::uint64_t bytes) { whole_bytes_ += bytes; }
  // The changes behind the revision `after`, up to `last`.
  Status read_snapshot(const boltfile::File& file, std::int64_t after, std::int64_t last);
  void read_row(const mvcc::StoredRow& row, std::int64_t time);
  Status advance(std::uint64_t bytes) {
    done_bytes_ += bytes;
    if (shows_progress_) progress_.show(done_bytes_, std::max(done_bytes_, whole_bytes_));
    return is_interrupted() ? Status{Error{Code::cancelled, "stopped"}} : Status{};
  }
  void hide_progress() { shows_progress_ = false; }
  void warn(const std::string& text) {
    progress_.clear();
    err_ << "Warning: " << text << '\n';
  }

  // From its first call on, a signal makes the reading fail, so that temporary files are deleted.
  [[nodiscard]] std::function<bool()> signal_catcher() {
    return [this] {
      if (!interruption_) interruption_.emplace();
      return is_interrupted();
    };
  }
  // Ends the process if a signal was caught.
  void finish() {
    progress_.clear();
    if (interruption_ && is_interrupted()) end_by(interruption_->signal());
  }

 private:
  [[nodiscard]] bool is_interrupted() const {
    return interruption_ && interruption_->signal() != 0;
  }
  [[nodiscard]] bool matches(std::string_view key) const {
    return match_ == Match::whole_key ? key == key_ : key.starts_with(key_);
  }

  const std::string key_;
  const Match match_;
  const Take take_;
  std::ostream& err_;
  TransferProgress progress_;
  bool shows_progress_ = true;
  std::uint64_t done_bytes_ = 0;
  std::uint64_t whole_bytes_ = 0;
  std::optional<Interruption> interruption_;
};

Status Scan::read_snapshot(const boltfile::File& file, std::int64_t after, std::int64_t last) {
  const std::uint64_t end_bytes = done_bytes_ + file.database_bytes();
  expect(file.database_bytes());
  auto changes = KeyChanges::open(file);
  if (!changes) return changes.error();
  for (;;) {
    const auto next = changes->next();
    if (!next) return next.error();
    if (!*next || (*next)->revision > last) break;
    const KeyChange& change = **next;
    if (Status goes_on = advance(change.record.size()); !goes_on) return goes_on;
    if (change.revision <= after || !matches(change.key)) continue;
    auto kv = parse_key_value(change.record, Values::with);
    if (!kv) return kv.error();
    mvccpb::Event event;
    *event.mutable_kv() = std::move(*kv);
    event.mutable_kv()->set_mod_revision(change.revision);
    if (change.is_deletion) event.set_type(mvccpb::Event::DELETE);
    take_(std::move(event), 0);
  }
  done_bytes_ = end_bytes;
  return {};
}

void Scan::read_row(const mvcc::StoredRow& row, std::int64_t time) {
  if (!matches(row.key)) return;
  mvccpb::Event event;
  if (row.fields.kind == mvcc::RowKind::tombstone) event.set_type(mvccpb::Event::DELETE);
  mvccpb::KeyValue& kv = *event.mutable_kv();
  kv.set_key(std::string{row.key});
  kv.set_value(std::string{row.value});
  kv.set_create_revision(row.fields.create_revision.value());
  kv.set_mod_revision(row.fields.revision.main.value());
  kv.set_version(row.fields.version);
  kv.set_lease(row.fields.lease.value());
  take_(std::move(event), time);
}

Status scan_file(const PastSource& source, std::int64_t revision, Scan& scan) {
  const auto file = open_checked(source.argument, source.options);
  if (!file) return file.error();
  if (revision == 0) return scan.read_snapshot(*file, 0, INT64_MAX);
  const auto kept = kept_revisions(*file);
  if (!kept) return kept.error();
  if (revision >= kept->compacted && revision <= kept->last) {
    return scan.read_snapshot(*file, 0, revision);
  }
  return Error{Code::out_of_range,
               fmt::format("{} has the revisions {} to {}, but not {}", source.argument,
                           std::max<std::int64_t>(kept->compacted, 1), kept->last, revision)};
}

Status scan_state(const PastSource& source, const backup::Wanted& wanted, Scan& scan) {
  const auto state =
      plan_state(source.argument, wanted, source.options, scan.signal_catcher(), source.err);
  if (!state) return state.error();
  const backup::RestorePlan& plan = state->plan;
  for (const std::string& warning : plan.warnings) {
    // Whoever only looks at the past loses nothing by the later changes.
    if (wanted.is_newest() || !warning.starts_with("later ")) scan.warn(warning);
  }
  const auto file = boltfile::File::open(plan.base.path);
  if (!file) return file.error();
  const backup::ArchivedChanges changes{plan};
  scan.expect(changes.bytes());
  if (Status read = scan.read_snapshot(*file, 0, INT64_MAX); !read) return read;
  std::uint64_t done_bytes = 0;
  return changes.replay(
      [&](const mvcc::StoredRow& row) { scan.read_row(row, 0); }, nullptr,
      [&](std::uint64_t bytes) { return scan.advance(bytes - std::exchange(done_bytes, bytes)); });
}

// Joins snapshots and archives into one sequence of revisions. The archive comes first, because it
// has the times. A snapshot is read only where no archive leads to it.
class HistoryJoiner {
 public:
  HistoryJoiner(Scan& scan, KeyHistory& found) : scan_{scan}, found_{found} {}

  Status add_snapshot(const boltfile::File& file);
  // Reads the histories that begin with `id`. Requires: they are of the members of one cluster.
  Status add_catalog(const backup::Catalog& catalog, const std::string& id);
  [[nodiscard]] Index reached() const { return reached_; }
  void finish() {
    if (gap_) found_.gaps.push_back({found_.last_revision, 0, gap_->why});
  }

 private:
  Status add_base(const backup::SnapshotInfo& snapshot);
  Result<Index> add_archive(const backup::History& history, const backup::Point& from);

  Scan& scan_;
  KeyHistory& found_;
  Index reached_;
  std::optional<backup::Gap> gap_;  // that ends what was read so far
};

Status HistoryJoiner::add_snapshot(const boltfile::File& file) {
  const auto kept = kept_revisions(file);
  if (!kept) return kept.error();
  const std::int64_t known = found_.last_revision;
  if (known == 0) {
    found_.is_compacted = kept->compacted > 1;
  } else if (kept->compacted > known) {
    found_.gaps.push_back({known, kept->compacted,
                           gap_ ? gap_->why : "they were compacted, and no archive has them"});
  }
  gap_.reset();
  found_.last_revision = std::max(known, kept->last);
  return scan_.read_snapshot(file, known, INT64_MAX);
}

Status HistoryJoiner::add_base(const backup::SnapshotInfo& snapshot) {
  const auto file = boltfile::File::open(snapshot.path);
  if (!file) return file.error();
  reached_ = snapshot.point.index;
  return add_snapshot(*file);
}

Result<Index> HistoryJoiner::add_archive(const backup::History& history,
                                         const backup::Point& from) {
  PosixDisk disk;
  const auto take_block = [&](const backup::Point&, const backup::BlockHead& head,
                              std::string_view payload) -> Result<bool> {
    const bool is_dated = backup::timing_of(payload) != backup::Timing::late;
    const std::int64_t time = is_dated ? std::chrono::system_clock::to_time_t(head.end.time) : 0;
    Status read = backup::parse_rows(payload, [&](const mvcc::StoredRow& row) {
      if (row.fields.revision.main.value() > found_.last_revision) scan_.read_row(row, time);
      return Status{};
    });
    if (read) read = scan_.advance(backup::kBlockHeadBytes + payload.size());
    if (!read) return read.error();
    found_.last_revision = std::max(found_.last_revision, head.end.revision.value());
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
    for (const backup::SnapshotInfo& each : history.snapshots) {
      starts.emplace(each.point.index, std::pair{&history, &each});
    }
  }
  std::map<const backup::History*, Index> walked;
  for (const auto& [index, start] : starts) {
    const auto& [history, snapshot] = start;
    if (walked.contains(history) && index <= walked[history]) continue;
    if (found_.last_revision == 0 || index > reached_) {
      if (const Status sound = backup::check_snapshot(*snapshot); !sound) {
        scan_.warn(snapshot->path.string() + " is left out: " + sound.error().message);
        continue;
      }
      if (Status added = add_base(*snapshot); !added) return added;
    }
    const auto end = add_archive(*history, snapshot->point);
    if (!end) return end.error();
    walked[history] = *end;
  }
  return {};
}

Status join_bucket(const PastSource& source, const std::string& id, Scan& scan,
                   HistoryJoiner& joiner) {
  const auto identities = pack::read_identities(source.options.identity_files);
  if (!identities) return identities.error();
  auto bucket = BucketBackups::open(source.argument);
  if (!bucket) return bucket.error();
  const std::function<bool()> is_cancelled = scan.signal_catcher();
  (void)is_cancelled();
  const auto scratch = ScratchDirectory::create_in(source.options.scratch_directory());
  if (!scratch) return scratch.error();
  scan.hide_progress();  // the download shows it
  const auto take = [&](const backup::Catalog& catalog) -> Result<Index> {
    if (const Status added = joiner.add_catalog(catalog, id); !added) return added.error();
    return joiner.reached();
  };
  const auto warnings =
      bucket->download_spans(id, {*identities, scratch->path(), is_cancelled, source.err}, take);
  if (!warnings) return warnings.error();
  for (const std::string& warning : *warnings) scan.warn(warning);
  return {};
}

// The plan for the newest state refuses histories that do not belong together, and names the files
// that are left out.
Status join_directory(const PastSource& source, const backup::Wanted& newest, Scan& scan,
                      HistoryJoiner& joiner) {
  const auto state =
      plan_state(source.argument, newest, source.options, scan.signal_catcher(), source.err);
  if (!state) return state.error();
  for (const std::string& warning : state->plan.warnings) scan.warn(warning);
  return joiner.add_catalog(state->catalog, newest.history);
}

// Nothing if the source is one snapshot.
Outcome<std::optional<backup::Wanted>> wanted_in(const PastSource& source,
                                                 const StateFlags& state) {
  const auto is_folder = is_folder_of_backups(source.argument);
  if (!is_folder) return Failure{kExitError, is_folder.error().message};
  if (!*is_folder) {
    const auto checked = StateFlags::check_for_file(source.flags, source.argument);
    if (!checked) return checked.error();
    return std::optional<backup::Wanted>{};
  }
  auto wanted = state.wanted(source.flags, source.options);
  if (!wanted) return wanted.error();
  return std::optional{std::move(*wanted)};
}

}  // namespace

Outcome<std::vector<mvccpb::KeyValue>> read_past_keys(const PastSource& source,
                                                      const StateFlags& state,
                                                      const std::string& key, Match match) {
  const auto wanted = wanted_in(source, state);
  if (!wanted) return wanted.error();
  std::map<std::string, mvccpb::KeyValue> newest;
  Scan scan{key, match, source.err, [&](mvccpb::Event event, std::int64_t) {
              const std::string name = event.kv().key();
              if (event.type() == mvccpb::Event::DELETE) {
                newest.erase(name);
              } else {
                newest[name] = std::move(*event.mutable_kv());
              }
            }};
  const std::optional<backup::Wanted>& in_folder = *wanted;
  const Status read =
      in_folder ? scan_state(source, *in_folder, scan) : scan_file(source, state.revision, scan);
  scan.finish();
  if (!read) {
    const std::string advice = fmt::format(
        "`snapshot ls {} -w json` lists the snapshots, times and revisions.\n", source.argument);
    return Failure{kExitError, read.error().message, in_folder ? advice : ""};
  }
  std::vector<mvccpb::KeyValue> found;
  found.reserve(newest.size());
  for (auto& each : newest) found.push_back(std::move(each.second));
  return found;
}

Outcome<KeyHistory> read_key_history(const PastSource& source, const std::string& history,
                                     const std::string& key, std::uint64_t count_max) {
  StateFlags state;
  state.history = history;
  state.ignores_gap = true;
  const auto wanted = wanted_in(source, state);
  if (!wanted) return wanted.error();
  KeyHistory found;
  Scan scan{key, Match::whole_key, source.err, [&](mvccpb::Event event, std::int64_t time) {
              found.changes.push_back({std::move(event), time});
              if (count_max > 0 && found.changes.size() > count_max) found.changes.pop_front();
            }};
  HistoryJoiner joiner{scan, found};
  Status read;
  if (const std::optional<backup::Wanted>& in_folder = *wanted; !in_folder) {
    const auto file = open_checked(source.argument, source.options);
    read = file ? joiner.add_snapshot(*file) : Status{file.error()};
  } else if (is_bucket(source.argument, history)) {
    read = join_bucket(source, history, scan, joiner);
  } else {
    read = join_directory(source, *in_folder, scan, joiner);
  }
  scan.finish();
  if (!read) return Failure{kExitError, read.error().message};
  joiner.finish();
  return found;
}

}  // namespace quorate::ctl::offline
