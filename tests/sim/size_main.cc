// Simulates --auto-compaction-mode=size: the real index, walk and rule, with a model of the backend
// and of the cluster. Writes go on between a measurement and its compaction. A leader may fall at
// any step, and its compaction may be lost, or arrive after its successor's. In the later
// phases, the memory or the disk runs out before the quota, and another program fills the disk.
//
// Each seed also runs size_maintenance.cc, which has the backend's scheduler.
#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "common/page_fill.h"
#include "common/rng.h"
#include "server/replica/space/history_walk.h"
#include "server/replica/space/recent_puts.h"
#include "tests/sim/seed_loop.h"
#include "tests/sim/size_maintenance.h"

namespace quorate::sim {
namespace {

using replica::Limit;
using replica::LimitUse;
using replica::SizeDecision;
using replica::StoreUse;

constexpr std::int64_t kQuota = 8 << 20;
constexpr std::int64_t kValueBytesMax = kQuota / 16;
// The rule counts whole pages, and the model does not.
constexpr std::int64_t kSlackBytes = kQuota / 50;
constexpr std::uint64_t kKeyBytes = 8;
constexpr std::size_t kSampleRows = 4096;  // so that histories of small values are sampled

void require(bool is_so, const char* what) {
  if (!is_so) throw std::runtime_error{what};
}

// The load of one phase.
struct Load {
  std::int64_t value_bytes_min;
  std::int64_t value_bytes_max;
  std::int64_t live_bytes_max;  // beyond it, the writer deletes or overwrites
  std::uint64_t writes_per_step;
  bool has_compacting_client;
};

class World {
 public:
  World(std::uint64_t seed, bool traces) : rng_{seed}, traces_{traces} {}

  void run() {
    for (int phase = 0; phase < 8; ++phase) run_phase(draw_load());
    require(compactions_ > 0, "ten quotas were written without a compaction");
    run_within(Limit::memory, memory_limit_, rng_.between(200'000, 600'000));
    const std::int64_t disk_limit = rng_.between(kQuota / 2, kQuota);
    file_system_bytes_ = disk_limit * rng_.between(4, 8) / 3;
    run_within(Limit::disk, disk_limit_, disk_limit);
    for (int round = 0; round < 6; ++round) run_beside_foreign_writer();
    fill_with_live_data();
  }

 private:
  struct Proposal {
    Revision at;
    int steps_left;
  };

  Load draw_load() {
    const std::int64_t size =
        std::vector<std::int64_t>{300, 1200, 20'000, kValueBytesMax}.at(rng_.below(4));
    return {rng_.chance(1, 2) ? size / 2 : 0, size, kQuota / 100 * rng_.between(1, 85),
            rng_.chance(1, 3) ? 400U : 5U, rng_.chance(1, 4)};
  }

  void run_phase(const Load& load) {
    const bool has_space = std::max(live_bytes_, load.live_bytes_max) < kQuota / 2;
    const int compactions = compactions_;
    const int orphans = orphans_;
    const std::int64_t begin = written_bytes_;
    while (written_bytes_ < begin + kQuota / 4 * 5) {
      for (std::uint64_t i = 0; i < load.writes_per_step && wanted_bytes_ == 0; ++i) write(load);
      if (load.has_compacting_client && rng_.chance(load.writes_per_step, 20'000)) {
        compact(Revision{rng_.between(1, revision_.value())});
      }
      require(step(), "history has raised NOSPACE");
    }
    // Each frees an eighth of the quota at least, unless it repeats that of a fallen leader. One
    // may be left from the phase before, and one more may free that phase's history.
    const std::int64_t most = (written_bytes_ - begin) / (kQuota / 8) + (orphans_ - orphans) + 2;
    require(!has_space || compactions_ - compactions <= most, "compactions are not rare");
  }

  // No write waits for these limits, so the compactions must come early enough.
  void run_within(Limit limit, std::int64_t& setting, std::int64_t limit_bytes) {
    start_afresh();
    setting = limit_bytes;
    const Load load{0, limit == Limit::memory ? 20 : 2000, limit_bytes / 100 * rng_.between(1, 20),
                    5, false};
    const int compactions = compactions_ - orphans_;
    std::int64_t growth = 0;
    while (growth < 4 * limit_bytes) {
      const std::int64_t before = use().of(limit).used_bytes;
      for (std::uint64_t i = 0; i < load.writes_per_step; ++i) write(load);
      growth += use().of(limit).used_bytes - before;
      require(use().of(limit).free_bytes() > 0, "history has exceeded the memory or the disk");
      require(step(), "history has raised NOSPACE");
    }
    require(use().tightest() == limit, "another limit is named");
    require(compactions_ - orphans_ - compactions <= 4 * 8, "compactions are not rare");
    setting = LimitUse::kUnlimited;
  }

  // Another program takes the free space and then the reserve, by small steps or in leaps. It also
  // takes all that a compaction frees.
  void run_beside_foreign_writer() {
    start_afresh();
    for (std::int64_t left = rng_.between(0, 50); left > 0; --left) put(new_key(), 20'000);
    const std::int64_t filled_bytes = used_bytes_ + rng_.between(kQuota / 8, kQuota / 2);
    while (used_bytes_ < filled_bytes) put("state", 20'000);
    const std::int64_t history_bytes = used_bytes_ - live_bytes_;
    file_system_bytes_ = used_bytes_ << rng_.between(1, 6);
    const std::int64_t reserve_bytes = file_system_bytes_ / 4;
    const std::int64_t leap_bytes = file_system_bytes_ >> rng_.between(3, 10);
    disk_limit_ = file_system_bytes_ - reserve_bytes;
    const auto free_bytes = [&] { return disk_limit_ + reserve_bytes - used_bytes_; };
    while (free_bytes() > 0 || !proposals_.empty()) {
      disk_limit_ -= std::min(rng_.between(1, leap_bytes), free_bytes());
      require(step(), "history has raised NOSPACE");
    }
    const std::int64_t kept_bytes = used_bytes_ - live_bytes_;
    require(kept_bytes >= std::min(history_bytes, file_system_bytes_ / 32),
            "history was dropped for another program's files");
    disk_limit_ = LimitUse::kUnlimited;
  }

  void start_afresh() {
    while (!live_.empty()) remove_any();
    put("heartbeat", 8);
    compact(revision_);
    proposals_.clear();
  }

  // Large new keys, and a heartbeat that makes a little history.
  void fill_with_live_data() {
    start_afresh();
    const int compactions = compactions_;
    do {
      if (wanted_bytes_ == 0 && fits(50'000)) put(new_key(), 50'000);
      if (wanted_bytes_ == 0 && fits(8)) put("heartbeat", 8);
    } while (step());
    require(live_bytes_ + 50'000 >= kQuota - kSlackBytes, "NOSPACE came early");
    require(compactions_ - compactions <= 1, "history was dropped again and again for nothing");
  }

  // ---- The clients

  void write(const Load& load) {
    const std::int64_t bytes = rng_.between(load.value_bytes_min, load.value_bytes_max);
    const bool may_grow = live_bytes_ + bytes < load.live_bytes_max;
    if (!may_grow && !live_.empty() && rng_.chance(1, 2)) return remove_any();
    if (!fits(bytes)) return;
    if (live_.empty() || (may_grow && rng_.chance(1, 2))) return put(new_key(), bytes);
    const auto key = any_key();
    may_grow || row_bytes(bytes) <= key->second ? put(key->first, bytes) : remove_any();
  }

  bool fits(std::int64_t value_bytes) {
    wanted_bytes_ = used_bytes_ + row_bytes(value_bytes) < kQuota ? 0 : row_bytes(value_bytes);
    return wanted_bytes_ == 0;
  }

  std::string new_key() { return std::to_string(10'000'000 + rng_.below(90'000'000)); }
  std::map<std::string, std::int64_t>::iterator any_key() {
    const auto found = live_.lower_bound(new_key());
    return found == live_.end() ? live_.begin() : found;
  }

  // ---- The store

  static std::int64_t row_bytes(std::int64_t value_bytes) {
    return value_bytes + std::int64_t{kKeyBytes + PageFill::kColumnBytes};
  }

  RowNumber add_row(std::int64_t value_bytes) {
    revision_ = revision_.next();
    value_sizes_.push_back(static_cast<std::uint32_t>(value_bytes));
    used_bytes_ += row_bytes(value_bytes);
    written_bytes_ += row_bytes(value_bytes);
    return RowNumber{std::ssize(value_sizes_) - 1};
  }

  void put(const std::string& key, std::int64_t value_bytes) {
    const RowNumber row = add_row(value_bytes);
    const std::int64_t memory_bytes = use().memory.used_bytes;
    index_.put(key, revision_, row);
    const std::int64_t growth = std::max<std::int64_t>(use().memory.used_bytes - memory_bytes, 0);
    recent_.note(revision_, {row_bytes(value_bytes), growth}, disk_limit_);
    live_bytes_ += row_bytes(value_bytes) - std::exchange(live_[key], row_bytes(value_bytes));
  }

  void remove_any() {
    const auto key = any_key();
    const RowNumber row = add_row(0);
    index_.remove(key->first, revision_, row);
    recent_.note(revision_, {}, disk_limit_);
    live_bytes_ -= key->second;
    live_.erase(key);
  }

  void compact(Revision at) {
    if (at <= compacted_) return;
    compacted_ = at;
    mvcc::RowSet dropped;
    index_.compact_slice("", at, SIZE_MAX, dropped);
    for (const RowNumber row : dropped.take_first(dropped.size())) {
      used_bytes_ -= row_bytes(size_of(row));
    }
    if (wanted_bytes_ > 0 && used_bytes_ + wanted_bytes_ < kQuota) wanted_bytes_ = 0;
  }

  [[nodiscard]] std::uint32_t size_of(RowNumber row) const {
    return value_sizes_.at(static_cast<std::size_t>(row.value()));
  }

  // ---- The leader

  // False if a write fails with NOSPACE.
  bool step() {
    if (rng_.chance(1, 50)) change_leader();
    for (Proposal& each : proposals_) {
      if (--each.steps_left > 0) continue;
      if (each.at > compacted_) ++compactions_;
      compact(each.at);
    }
    std::erase_if(proposals_, [](const Proposal& each) { return each.steps_left <= 0; });
    if (proposals_.empty()) is_proposing_ = false;
    const StoreUse now = use();
    if (is_proposing_ || (wanted_bytes_ == 0 && !now.has_moved_since(measured_))) return true;
    const SizeDecision decision = decide_by_size(recent_.guard(now), measure());
    measured_ = decision.compact_at ? StoreUse{} : now;
    if (decision.compact_at) propose(now, decision.limit, *decision.compact_at);
    if (decision.admits_one) put("admitted", std::exchange(wanted_bytes_, 0) - row_bytes(0));
    require(wanted_bytes_ == 0 || decision.compact_at || wanted_bytes_ >= decision.capacity_bytes,
            "a write waits for nothing");
    return wanted_bytes_ == 0 || wanted_bytes_ < decision.capacity_bytes;
  }

  void change_leader() {
    is_proposing_ = false;
    measured_ = {};
    if (rng_.chance(1, 2)) proposals_.clear();
    if (!proposals_.empty()) ++orphans_;
  }

  [[nodiscard]] StoreUse use() const {
    return {.quota = {kQuota, used_bytes_, wanted_bytes_},
            .memory = {memory_limit_, static_cast<std::int64_t>(index_.memory_bytes())},
            .disk = {disk_limit_, used_bytes_},
            .file_system_bytes = file_system_bytes_};
  }

  [[nodiscard]] replica::MeasuredHistory measure() const {
    const auto read = [this](std::span<const RowNumber> rows) {
      std::vector<std::uint32_t> found;
      for (const RowNumber row : rows) found.push_back(size_of(row));
      return Result<std::vector<std::uint32_t>>{std::move(found)};
    };
    replica::HistoryWalk walk{revision_, compacted_, kSampleRows};
    while (!walk.advance(index_)) {
    }
    return *walk.measure(read, 0);
  }

  void propose(const StoreUse& store, Limit limit, Revision at) {
    const LimitUse& use = store.of(limit);
    const std::int64_t history_bytes = used_bytes_ - live_bytes_;
    if (traces_) {
      std::printf("revision=%" PRId64 " live=%" PRId64 " history=%" PRId64 " compact=%" PRId64 "\n",
                  revision_.value(), live_bytes_, history_bytes, at.value());
    }
    require(use.free_bytes() <= use.limit_bytes / (limit == Limit::quota ? 4 : 2),
            "it compacts history that fits");
    require(limit == Limit::memory || 2 * history_bytes + kSlackBytes >= use.free_bytes(),
            "it compacts for nothing");
    require(wanted_bytes_ > history_bytes / 2 ||
                bytes_obsolete_after(at) >= history_bytes / 8 - kValueBytesMax,
            "recent history does not survive");
    is_proposing_ = true;
    proposals_.push_back({at, static_cast<int>(rng_.between(1, 30))});
  }

  // Without the walk: a row is obsolete if a read at the newest revision does not find it.
  [[nodiscard]] std::int64_t bytes_obsolete_after(Revision at) const {
    std::int64_t kept_bytes = 0;
    index_.visit(mvcc::KeyRange::all(), at, [&](const mvcc::Found& found) {
      kept_bytes += row_bytes(size_of(found.row));
      return mvcc::KeyIndex::Visit::go_on;
    });
    // Revision 2 has row 1.
    for (RowNumber row{at.value()}; row.value() < std::ssize(value_sizes_); row = row.next()) {
      kept_bytes += row_bytes(size_of(row));
    }
    return kept_bytes - live_bytes_;
  }

  Rng rng_;
  bool traces_;
  mvcc::KeyIndex index_;
  replica::RecentPuts recent_;
  std::vector<std::uint32_t> value_sizes_{0};  // by row
  std::map<std::string, std::int64_t> live_;   // the bytes of each key's row
  Revision revision_{1};
  Revision compacted_{-1};
  std::int64_t live_bytes_ = 0;
  std::int64_t used_bytes_ = 0;
  std::int64_t written_bytes_ = 0;
  std::int64_t wanted_bytes_ = 0;  // by the write that waits
  std::int64_t memory_limit_ = LimitUse::kUnlimited;
  std::int64_t disk_limit_ = LimitUse::kUnlimited;
  std::int64_t file_system_bytes_ = 0;
  StoreUse measured_;  // when the leader last found nothing to do
  std::deque<Proposal> proposals_;
  bool is_proposing_ = false;  // the present leader
  int compactions_ = 0;
  int orphans_ = 0;  // leaders that fell while their compaction was on its way
};

}  // namespace
}  // namespace quorate::sim

int main(int argc, char** argv) {
  return quorate::sim::run_seeds(argc, argv, 12, [](std::uint64_t seed, bool traces) {
    quorate::sim::simulate_maintenance(seed, traces);
    quorate::sim::World{seed, traces}.run();
  });
}
