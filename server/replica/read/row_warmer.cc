#include "server/replica/read/row_warmer.h"

#include <algorithm>
#include <utility>

namespace quorate::replica {
namespace {

// A pass over all keys begins once lists have looked up one row per this many keys.
constexpr std::size_t kKeysPerLookedUp = 64;
// The memory that a row needs beyond its bytes in the backend.
constexpr std::int64_t kExtraBytesPerRow = 64;
constexpr std::size_t kKeysPerTurn = 1000;
constexpr std::size_t kRowsPerScan = 1000;  // some 0.3 ms of the main thread
constexpr std::size_t kBytesPerScan = std::size_t{1} << 20;
constexpr std::int64_t kLanes = 2;  // keeps two reader threads busy
// Ten minutes at the default heartbeat interval.
constexpr std::uint32_t kIdleTicksMax = 6000;

}  // namespace

bool RowWarmer::has_capacity(std::int64_t store_bytes) const {
  const std::int64_t extra = store_.index().live_keys() * kExtraBytesPerRow;
  return store_bytes + extra <= static_cast<std::int64_t>(store_.current().bytes_max());
}

void RowWarmer::looked_up(std::size_t rows, std::int64_t store_bytes) {
  looked_up_ += rows;
  if (is_under_way_ || store_.current().is_whole() || !store_.current().has_released()) return;
  const auto keys = static_cast<std::size_t>(store_.index().live_keys());
  if (looked_up_ < std::max(looked_up_min_, keys / kKeysPerLookedUp)) return;
  if (has_capacity(store_bytes)) begin();
}

void RowWarmer::tick() {
  mvcc::CurrentRows& current = store_.current();
  if (current.is_whole() && ++idle_ticks_ >= kIdleTicksMax) current.clear();
  current.release_some();
}

void RowWarmer::begin() {
  is_under_way_ = true;
  pin_ = pins_.take();
  store_.current().begin();
  walk({});
}

// True if a snapshot has replaced the state, or if the rows did not fit into memory.
bool RowWarmer::is_given_up() const {
  return pin_.is_void() || store_.current().is_off();
}

// Visits some keys per turn. Keys after `from` may change before they are visited.
void RowWarmer::walk(std::string from) {
  if (is_given_up()) return end();
  mvcc::CurrentRows& current = store_.current();
  std::size_t visited = 0;
  bool is_done = true;
  store_.index().visit(mvcc::KeyRange::from(from), {}, [&](const mvcc::Found& found) {
    if (const mvcc::RowPtr* row = store_.cache().find(found.row)) {
      current.add(*row);
    } else {
      current.want(found.row);
    }
    is_done = ++visited < kKeysPerTurn;
    if (is_done) return mvcc::KeyIndex::Visit::go_on;
    from.assign(found.key).push_back('\0');  // the next possible key
    return mvcc::KeyIndex::Visit::stop;
  });
  if (is_done) return scan();
  tasks_.later([this, from = std::move(from)]() mutable { walk(std::move(from)); });
}

void RowWarmer::scan() {
  const std::int64_t last = store_.last_row().value();
  lanes_ = kLanes;
  for (std::int64_t i = 0; i < kLanes; ++i) {
    scan({RowNumber{last * i / kLanes}, RowNumber{last * (i + 1) / kLanes}});
  }
}

void RowWarmer::scan(Lane lane) {
  backend_.scan({lane.after, lane.last, kRowsPerScan, kBytesPerScan},
                [this, lane](Result<std::vector<mvcc::RowPtr>> rows) { take(lane, rows); });
}

void RowWarmer::take(Lane lane, const Result<std::vector<mvcc::RowPtr>>& rows) {
  const bool is_read = rows && !is_given_up();
  if (is_read) {
    for (const auto& row : *rows) store_.current().fill(row);
  }
  if (is_read && !rows->empty() && rows->back()->number() < lane.last) {
    return scan({rows->back()->number(), lane.last});
  }
  if (!is_read) store_.current().clear();
  if (--lanes_ == 0) end();
}

void RowWarmer::end() {
  pin_ = {};
  is_under_way_ = false;
  looked_up_ = 0;
  idle_ticks_ = 0;
  store_.current().complete();
}

}  // namespace quorate::replica
