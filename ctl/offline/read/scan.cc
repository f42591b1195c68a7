#include "ctl/offline/read/scan.h"

#include <algorithm>
#include <ostream>

#include "ctl/offline/snapshot_rows.h"

namespace quorate::ctl::offline {

BackupRow row_of(const mvcc::StoredRow& row, std::int64_t time) {
  return {.key = row.key,
          .value = row.value,
          .revision = row.fields.revision.main.value(),
          .create_revision = row.fields.create_revision.value(),
          .version = row.fields.version,
          .lease = row.fields.lease.value(),
          .time = time};
}

Scan::~Scan() {
  progress_.clear();
  if (signal() != 0) end_by(signal());
}

Status Scan::read_snapshot(const boltfile::File& file, std::int64_t last,
                           FunctionRef<Status(const BackupRow&)> visit) {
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
    if (!selects(change.key)) continue;
    const auto stored = mvcc::parse_stored(change.at, change.record);
    if (!stored) return Error{Code::data_loss, "a key in the snapshot cannot be read"};
    BackupRow row = row_of(*stored, 0);
    row.offset = row.value.empty() ? 0 : changes->offset_of(row.value);
    if (Status visited = visit(row); !visited) return visited;
  }
  v2_keys_.add(file);
  done_bytes_ = end_bytes;
  return {};
}

Status Scan::advance(std::uint64_t bytes) {
  constexpr std::uint64_t kStepBytes = 64 << 10;  // reading the clock costs as much as a small row
  const bool is_due = done_bytes_ % kStepBytes + bytes >= kStepBytes;
  done_bytes_ += bytes;
  if (shows_progress_ && is_due) progress_.show(done_bytes_, std::max(done_bytes_, whole_bytes_));
  return signal() != 0 ? Status{Error{Code::cancelled, "stopped"}} : Status{};
}

void Scan::warn(const std::string& text) {
  progress_.clear();
  err_ << "Warning: " << text << '\n';
}

std::function<bool()> Scan::signal_catcher() {
  return [this] {
    if (!interruption_) interruption_.emplace();
    return signal() != 0;
  };
}

}  // namespace quorate::ctl::offline
