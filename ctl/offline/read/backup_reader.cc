// The reader follows the plan of a restore, so both have the same rules for gaps and histories.
#include "ctl/offline/read/backup_reader.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <ostream>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "common/boltfile/trailer.h"
#include "common/text/go_text.h"
#include "ctl/offline/bucket_backups.h"
#include "ctl/offline/read/history_joiner.h"
#include "ctl/offline/snapshot_rows.h"
#include "ctl/offline/wanted_state.h"
#include "proto/lease.pb.h"
#include "server/backup/restore/archived_changes.h"
#include "server/datadir/snapshot/read_bucket.h"
#include "server/datadir/snapshot/unversioned_state.h"

namespace quorate::ctl::offline {
namespace {

using std::chrono::system_clock;

class StateReading {
 public:
  StateReading(const ReaderOptions& options, const StateQuery& query, Scan& scan, StateFacts& facts)
      : options_{options}, query_{query}, scan_{scan}, facts_{facts} {}

  // Code::out_of_range: the snapshot does not have the revision. 0 is its last one.
  Status read_snapshot(const std::string& path, std::int64_t revision);
  Status read_folder();

 private:
  Result<PlannedState> plan(backup::Wanted wanted);
  Status read_plan(const backup::RestorePlan& plan);
  Status read_later_snapshot(const Error& refusal);
  [[nodiscard]] Result<backup::Catalog> catalog() const;
  void add_lease(const std::string& record);

  const ReaderOptions& options_;
  const StateQuery& query_;
  Scan& scan_;
  StateFacts& facts_;
};

void StateReading::add_lease(const std::string& record) {
  leasepb::Lease lease;
  if (!lease.ParseFromString(record)) return;
  facts_.lease_seconds[lease.id()] = lease.remainingttl() > 0 ? lease.remainingttl() : lease.ttl();
}

// Before its compaction, a snapshot lacks some keys. But if a key was put at revision 3, and
// that row has outlived a compaction at 9, then the key had this value from 3 to 9. An unfinished
// compaction leaves older rows too, and each of those proves only its own revision.
Status StateReading::read_snapshot(const std::string& path, std::int64_t revision) {
  const auto file = boltfile::File::open(path);
  if (!file) return file.error();
  facts_.snapshot = Descriptor::open(path, O_RDONLY);
  if (!facts_.snapshot.is_open()) {
    return Error{Code::unavailable, fmt::format("open {}: {}", path, go_errno(errno))};
  }
  const auto kept = kept_revisions(*file);
  if (!kept) return kept.error();
  if (revision == 0) revision = kept->last;
  const Error missing{
      Code::out_of_range,
      fmt::format("{} has the revisions {} to {}, but not {}", options_.argument,
                  std::max<std::int64_t>(kept->compacted, 1), kept->last, revision)};
  const bool is_whole = revision >= kept->compacted;
  if (revision > kept->last || !(is_whole || query_.is_one_key)) return missing;
  const backup::SnapshotInfo info = backup::snapshot_info(path);
  facts_.revision = std::max(facts_.revision, revision);
  facts_.compacted = std::max(facts_.compacted, kept->compacted);
  facts_.cluster = info.origin.cluster.value();
  if (revision == kept->last) facts_.time = system_clock::to_time_t(info.point.time);
  std::int64_t taken = 0;
  bool is_superseded = false;
  Status read =
      scan_.read_snapshot(*file, std::max(revision, kept->compacted), [&](const BackupRow& row) {
        is_superseded = row.revision > revision;
        if (is_superseded) return Status{};
        taken = row.revision;
        return scan_.take(row);
      });
  if (!read) return read;
  if (!is_whole && taken != revision && (taken == 0 || is_superseded)) return missing;
  return datadir::read_bucket(
      *file, replica::Bucket::lease,
      [this](const replica::BucketChange& pair) { add_lease(pair.value.value_or("")); });
}

Result<PlannedState> StateReading::plan(backup::Wanted wanted) {
  // A reader of the past loses nothing by the later changes.
  wanted.warns_of_later_changes = wanted.is_newest();
  if (const std::string& flag = query_.revision_flag; flag.empty()) {
    wanted.gap_advice.clear();
  } else if (flag != "ignore-gap") {
    wanted.revision_flag = flag;
    wanted.gap_advice = "; --" + flag + " selects it";
  }
  auto state =
      plan_state(options_.argument, wanted, options_.source, scan_.signal_catcher(), scan_.err());
  if (!state) return state;
  if (options_.must_be_certain && !state->plan.time_warning.empty()) {
    return Error{Code::failed_precondition,
                 fmt::format("the state at that time is unknown: {}. Find the revision with `log "
                             "--from-file`, and give it to --{}",
                             state->plan.time_warning, query_.revision_flag)};
  }
  for (const std::string& warning : state->plan.warnings) scan_.warn(warning);
  return state;
}

Status StateReading::read_plan(const backup::RestorePlan& plan) {
  facts_.revision = plan.end.revision.value();
  facts_.compacted = plan.compacted.value();
  facts_.history = plan.base.origin.history;
  const backup::ArchivedChanges changes{plan};
  scan_.expect(changes.bytes());
  if (Status read = read_snapshot(plan.base.path.string(), 0); !read) return read;
  facts_.time = system_clock::to_time_t(plan.end.time);
  const auto take = [&](const mvcc::StoredRow& row, std::optional<Clock::Wall> time) {
    if (!scan_.selects(row.key)) return Status{};
    return scan_.take(row_of(row, time ? system_clock::to_time_t(*time) : 0));
  };
  datadir::UnversionedState& rest = scan_.v2_keys().state();
  std::uint64_t done_bytes = 0;
  Status read = changes.replay_timed(take, &rest, [&](std::uint64_t bytes) {
    return scan_.advance(bytes - std::exchange(done_bytes, bytes));
  });
  for (const auto& [name, record] : rest.pairs()) {
    if (name.first == replica::Bucket::lease) add_lease(record);
  }
  return read;
}

Result<backup::Catalog> StateReading::catalog() const {
  if (!is_bucket(options_.argument, options_.history))
    return backup::read_catalog(options_.argument);
  const auto bucket = BucketBackups::open(options_.argument);
  if (!bucket) return bucket.error();
  return bucket->catalog();
}

// No archive leads to the revision, so a restore lacks its leases and users. But the next intact
// snapshot may still have its keys.
Status StateReading::read_later_snapshot(const Error& refusal) {
  const auto found = catalog();
  if (!found) return refusal;
  std::set<std::pair<Index, std::string>> later;
  for (const backup::History& history : found->histories) {
    if (!history.origin.history.starts_with(options_.history)) continue;
    for (const backup::SnapshotInfo& each : history.snapshots) {
      if (each.point.revision.value() >= query_.revision)
        later.emplace(each.point.index, history.origin.history);
    }
  }
  for (const auto& [index, history] : later) {
    const auto state = plan({.history = history, .base = index, .index = index});
    if (!state && state.error().code == Code::data_loss) continue;
    if (!state) return state.error();
    Status read = read_snapshot(state->plan.base.path.string(), query_.revision);
    if (read || read.error().code != Code::out_of_range) return read;
    break;
  }
  return refusal;
}

Status StateReading::read_folder() {
  backup::Wanted wanted{
      .history = options_.history, .ignores_gap = options_.ignores_gap, .needs_only_keys = true};
  if (query_.revision > 0) wanted.revision = Revision{query_.revision};
  if (query_.time) want_time(*query_.time, wanted);
  const auto state = plan(wanted);
  if (state) return read_plan(state->plan);
  const Code code = state.error().code;
  if (!wanted.revision || (code != Code::out_of_range && code != Code::data_loss))
    return state.error();
  return read_later_snapshot(state.error());
}

}  // namespace

Outcome<> BackupReader::open(const FlagSet& flags, const std::string& time_flag) {
  const auto is_folder = is_folder_of_backups(options_.argument);
  if (!is_folder) return Failure{kExitError, is_folder.error().message};
  is_folder_ = *is_folder;
  if (is_folder_) return check_for_folder(options_.source);
  if (!time_flag.empty()) return needs_folder(time_flag, options_.argument);
  return StateFlags::check_for_file(flags, options_.argument);
}

Status BackupReader::read_file(FunctionRef<Status(const SnapshotSource&)> read) {
  if (!file_) {
    auto opened = SnapshotSource::open(options_.argument, options_.source);
    if (!opened) return opened.error();
    for (const std::string& warning : opened->warnings()) err_ << "Warning: " << warning << '\n';
    file_.emplace(std::move(*opened));
  }
  const SnapshotSource& file = *file_;
  auto hash = file.check_hash_meanwhile(options_.source);
  const Status done = read(file);
  if (Status intact = hash.get(); !intact) return intact;
  if (!done) return file.named(done.error());
  if (!options_.must_be_certain || boltfile::has_trailer(backup::foreign_file(file.path()).bytes))
    return {};
  return Error{Code::data_loss,
               file.name() + " has no hash, so it cannot be verified. " + kUnverifiedAdvice};
}

Status BackupReader::read_state(const StateQuery& query, const RowSink& sink, StateFacts& facts) {
  Scan scan{sink, err_};
  StateReading reading{options_, query, scan, facts};
  if (std::error_code ignored; std::filesystem::is_regular_file(options_.argument, ignored)) {
    facts.file_time = system_clock::to_time_t(backup::foreign_file(options_.argument).written);
  }
  const auto read_snapshot = [&](const SnapshotSource& file) {
    return reading.read_snapshot(file.path(), query.revision);
  };
  Status read = is_folder_ ? reading.read_folder() : read_file(read_snapshot);
  v2_key_count_ = scan.v2_keys().count();
  return read;
}

Result<Coverage> BackupReader::read_span(const SpanQuery& query, const RowSink& sink) {
  Scan scan{sink, err_};
  HistoryJoiner joiner{scan, query};
  Status read;
  if (!is_folder_) {
    read = read_file([&](const SnapshotSource& file) { return joiner.add_snapshot(file.path()); });
  } else if (is_bucket(options_.argument, options_.history)) {
    read = joiner.add_bucket(options_);
  } else {
    read = joiner.add_directory(options_);
  }
  if (!read) return read.error();
  v2_key_count_ = scan.v2_keys().count();
  return joiner.finish();
}

}  // namespace quorate::ctl::offline
