#include "server/backup/restore/archived_changes.h"

#include "common/fs/posix_disk.h"
#include "server/datadir/snapshot/kept_rows.h"
#include "server/datadir/snapshot/unversioned_state.h"

namespace quorate::backup {
namespace {

// Estimates the part of the archive's `bytes` that precedes the entry `reached`.
std::uint64_t bytes_up_to(Index reached, const RestorePlan& plan, std::uint64_t bytes) {
  const Index begin = plan.base.point.index;
  if (reached <= begin) return 0;
  if (reached >= plan.end.index) return bytes;
  const double share = static_cast<double>(reached.value() - begin.value()) /
                       static_cast<double>(plan.end.index.value() - begin.value());
  return static_cast<std::uint64_t>(share * static_cast<double>(bytes));
}

Status apply_entries(const RestorePlan& plan, const Point& before, std::string_view payload,
                     datadir::UnversionedState& state) {
  return parse_entries(payload, [&](ArchivedEntry entry) {
    const bool is_late = plan.stops_at_revision && entry.revision_before >= plan.end.revision;
    if (entry.index <= before.index || is_late) return;
    for (auto& change : entry.changes) state.add(std::move(change));
    for (auto& node : entry.nodes) state.add(std::move(node));
    if (!entry.nodes.empty()) state.set_v2_index(entry.v2_index);
  });
}

// Requires: the segments have a source.
std::vector<Segment> segments_with(const datadir::KeptRows& kept, const RestorePlan& plan) {
  std::vector<Segment> needed;
  Revision reached = plan.base.point.revision;
  for (const Segment& each : plan.segments) {
    if (each.end.revision <= reached || reached >= plan.end.revision) continue;
    if (kept.may_have_any(reached, each.end.revision)) needed.push_back(each);
    reached = each.end.revision;
  }
  return needed;
}

}  // namespace

std::uint64_t ArchivedChanges::bytes() const {
  std::uint64_t bytes = 0;
  for (const Segment& segment : plan_.segments) {
    if (!segment.after || *segment.after >= plan_.end.index) continue;
    if (*segment.after <= plan_.base.point.index) bytes = 0;
    bytes += segment.bytes;
  }
  return bytes;
}

Status ArchivedChanges::replay(TakeRow take, datadir::UnversionedState* state,
                               Report report) const {
  const auto take_row = [&](const mvcc::StoredRow& row, std::optional<Clock::Wall>) {
    take(row);
    return Status{};
  };
  return replay_timed(take_row, state, report);
}

Status ArchivedChanges::replay_timed(TakeTimedRow take, datadir::UnversionedState* state,
                                     Report report) const {
  const std::uint64_t whole_bytes = bytes();
  mvcc::RevisionPair last{plan_.base.point.revision, 0};
  const auto broken = [&] {
    return Error{Code::data_loss,
                 "the archive does not continue revision " + std::to_string(last.main.value())};
  };
  const auto take_block = [&](const Point& before, const BlockHead& head,
                              std::string_view payload) -> Result<bool> {
    if (before.index >= plan_.end.index) return false;
    std::optional<Clock::Wall> time;
    if (timing_of(payload) != Timing::late) time = head.end.time;
    Status read = parse_rows(payload, [&](const mvcc::StoredRow& row) -> Status {
      const mvcc::RevisionPair at = row.fields.revision;
      if (at.main <= before.revision || at.main > plan_.end.revision) return {};
      if (at <= last || at.main > last.main.next()) return broken();
      last = at;
      return take(row, time);
    });
    if (read && state != nullptr) read = apply_entries(plan_, before, payload, *state);
    if (read) read = report(bytes_up_to(head.end.index, plan_, whole_bytes));
    return read ? Result<bool>{true} : read.error();
  };
  PosixDisk disk;
  const auto end = walk_archive(disk, plan_.segments, plan_.base.point, take_block);
  if (!end) return end.error();
  if (end->reached.index != plan_.end.index) return Error{Code::aborted, kChangedMeanwhile};
  return last.main == plan_.end.revision ? Status{} : broken();
}

// The names of a bucket's objects show which of them are worth another download.
Status ArchivedChanges::reread(const datadir::KeptRows& kept, TakeRow take, Report report) const {
  if (plan_.segments.empty() || !plan_.segments.front().source) {
    return replay(take, nullptr, report);
  }
  const std::uint64_t whole_bytes = bytes();
  mvcc::RevisionPair last{plan_.base.point.revision, INT64_MAX};
  const auto take_block = [&](const BlockHead& head, std::string_view payload) -> Result<bool> {
    Status read = parse_rows(payload, [&](const mvcc::StoredRow& row) {
      const mvcc::RevisionPair at = row.fields.revision;
      if (at <= last || at.main > plan_.end.revision) return Status{};  // objects may overlap
      last = at;
      take(row);
      return Status{};
    });
    if (read) read = report(bytes_up_to(head.end.index, plan_, whole_bytes));
    return read ? Result<bool>{head.end.index < plan_.end.index} : read.error();
  };
  PosixDisk disk;
  const std::vector<Segment> needed = segments_with(kept, plan_);
  for (std::span rest{needed}; !rest.empty(); rest = rest.subspan(1)) {
    const Status read = read_blocks(disk, rest, take_block);
    if (read) continue;
    return read.error().code == Code::data_loss ? Error{Code::aborted, kChangedMeanwhile}
                                                : read.error();
  }
  return {};
}

Status ArchivedChanges::check() const {
  return replay([](const mvcc::StoredRow&) {}, nullptr, [](std::uint64_t) { return Status{}; });
}

}  // namespace quorate::backup
