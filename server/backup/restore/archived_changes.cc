#include "server/backup/restore/archived_changes.h"

#include "common/fs/posix_disk.h"

namespace quorate::backup {
namespace {

// Calls `take` with each block of the plan and the point before that block.
Status replay(const RestorePlan& plan, FunctionRef<Status(const Point&, std::string_view)> take) {
  PosixDisk disk;
  const auto end = walk_archive(
      disk, plan.segments, plan.base.point,
      [&](const Point& before, const BlockHead&, std::string_view payload) -> Result<bool> {
        if (before.index >= plan.end.index) return false;
        if (const Status taken = take(before, payload); !taken) return taken.error();
        return true;
      });
  if (!end) return end.error();
  if (end->reached.index == plan.end.index) return {};
  return Error{Code::aborted, "the archive changed while it was read; try again"};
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

Status ArchivedChanges::rows(FunctionRef<Status(const mvcc::StoredRow&)> take) const {
  mvcc::RevisionPair last{plan_.base.point.revision, 0};
  const auto broken = [&] {
    return Error{Code::data_loss,
                 "the archive does not continue revision " + std::to_string(last.main.value())};
  };
  Status status = replay(plan_, [&](const Point& before, std::string_view payload) {
    return parse_rows(payload, [&](const mvcc::StoredRow& row) -> Status {
      const mvcc::RevisionPair at = row.fields.revision;
      if (at.main <= before.revision || at.main > plan_.end.revision) return {};
      if (at <= last || at.main > last.main.next()) return broken();
      last = at;
      return take(row);
    });
  });
  if (!status || last.main == plan_.end.revision) return status;
  return broken();
}

Status ArchivedChanges::others(
    FunctionRef<void(replica::BucketChange)> take_change,
    FunctionRef<void(v2store::NodeChange, v2store::EventIndex)> take_node) const {
  return replay(plan_, [&](const Point& before, std::string_view payload) {
    return parse_entries(payload, [&](ArchivedEntry entry) {
      const bool is_late = plan_.stops_at_revision && entry.revision_before >= plan_.end.revision;
      if (entry.index <= before.index || is_late) return;
      for (auto& change : entry.changes) take_change(std::move(change));
      for (auto& node : entry.nodes) take_node(std::move(node), entry.v2_index);
    });
  });
}

}  // namespace quorate::backup
