#include "server/replica/space/size_compactor.h"

#include <algorithm>
#include <utility>

#include "common/page_fill.h"
#include "server/replica/core/consensus.h"
#include "server/replica/core/reads.h"
#include "server/replica/space/auto_compactor.h"
#include "server/replica/space/size_port.h"

namespace quorate::replica {
namespace {

// While live data keeps the quota nearly full, `status` needs recent measurements. Those take at
// most a twentieth of the time.
constexpr int kRestPerMeasurement = 20;
constexpr std::chrono::seconds kRestMin{1};

}  // namespace

SizeCompactor::SizeCompactor(const Core& core, const Ports& ports, Quota& quota,
                             const BackendFlusher& flusher, SnapshotInstaller& installer)
    : core_{core},
      tasks_{ports.tasks},
      sizes_{ports.sizes},
      quota_{quota},
      flusher_{flusher},
      installer_{installer} {}

void SizeCompactor::end_turn() {
  if (sizes_ == nullptr || !core_.config.compacts_by_size) return;
  StoreUse use = quota_.use();
  note_puts(use);
  if (is_busy_ || !quota_.compacts_by_size()) return;
  const bool is_leader = core_.consensus.node().role() == raft::Role::leader;
  if (!is_leader && use.quota.wanted_bytes == 0 && !quota_.has_own_alarm()) use.quota = {};
  quota_.expire_decision(use);
  const auto is_nearly_full = [&](Limit limit) { return use.is_nearly_full(limit); };
  if (std::ranges::any_of(kAllLimits, is_nearly_full) && is_due(use)) measure(use);
}

// The index does not tell which change has made it grow, so a turn's changes share its growth.
void SizeCompactor::note_puts(const StoreUse& use) {
  const Counters& counters = core_.state.counters();
  const Totals now{static_cast<std::int64_t>(counters.puts),
                   static_cast<std::int64_t>(counters.deletes),
                   static_cast<std::int64_t>(counters.put_bytes), use.memory.used_bytes};
  const Totals before = std::exchange(noted_, now);
  RecentPuts::Bytes added;
  if (const std::int64_t puts = now.puts - before.puts; puts > 0) {
    const std::int64_t growth = std::max<std::int64_t>(now.memory_bytes - before.memory_bytes, 0);
    added = {now.put_bytes - before.put_bytes + puts * std::int64_t{PageFill::kColumnBytes},
             growth * puts / (puts + now.deletes - before.deletes)};
  }
  recent_.note(core_.state.store().revision(), added, use.disk.limit_bytes);
}

bool SizeCompactor::is_due(const StoreUse& use) const {
  if (flusher_.is_compacting() || installer_.is_busy()) return false;
  if (core_.state.store().is_writing() || core_.consensus.node().leader() == MemberId{})
    return false;
  const bool has_rested = core_.clock.now() >= rests_until_;
  if (must_retry_) return has_rested;
  if (use.quota.wanted_bytes > 0 || use.has_moved_since(measured_)) return true;
  // Deletes may end the alarm, and all writers wait for that. A slow measurement's rest is long.
  if (quota_.has_own_alarm() && measured_revision_ != core_.state.store().revision()) return true;
  // A delete makes history out of live data, and hardly changes the use.
  const bool has_changed = measured_revision_ != core_.state.store().revision() ||
                           measured_.quota.used_bytes != use.quota.used_bytes ||
                           use.disk.wanted_bytes > measured_.disk.wanted_bytes;
  return has_rested && has_changed &&
         (use.is_nearly_full(Limit::quota) || use.is_pressing(Limit::disk));
}

void SizeCompactor::measure(const StoreUse& use) {
  const Revision compacted = core_.state.store().compacted();
  is_busy_ = true;
  measured_ = use;
  measured_revision_ = core_.state.store().revision();
  measurement_ = Measurement{core_.clock.now(),
                             compacted,
                             recent_.guard(use),
                             core_.reads.pins().take(),
                             {measured_revision_, compacted}};
  installer_.when_written([this] { walk(); });
}

// Somebody else's compaction would wait for the pin, and may make this member's own unnecessary.
bool SizeCompactor::goes_on() {
  const Measurement& measurement = measurement_.value();
  const bool is_outdated =
      measurement.pin.is_void() || installer_.is_busy() || core_.lifecycle.is_stopped() ||
      measurement.compacted != core_.state.store().compacted() || !quota_.compacts_by_size();
  if (!is_outdated) return true;
  measured_ = {};
  ended(false);
  return false;
}

void SizeCompactor::walk() {
  if (!goes_on()) return;
  Measurement& measurement = measurement_.value();
  if (!measurement.walk.advance(core_.state.store().index())) {
    return tasks_.later([this] { walk(); });
  }
  const auto time_bytes =
      static_cast<std::int64_t>(core_.state.times().memory_bytes_from(measurement.compacted));
  sizes_->measure(
      [done = std::move(measurement.walk), time_bytes](const ReadValueSizes& read) mutable {
        return done.measure(read, time_bytes);
      },
      [this](const Result<MeasuredHistory>& history) {
        if (!goes_on()) return;
        if (history) return decide(*history);
        core_.log.warn("failed to measure the history", {{"error", history.error().message}});
        ended(true);
      });
}

void SizeCompactor::decide(const MeasuredHistory& history) {
  const SizeDecision decision = decide_by_size(measurement_.value().guarded, history);
  const Clock::Steady begun = std::exchange(measurement_, std::nullopt).value().begun;
  quota_.set_decision(decision, measured_);
  if (decision.compact_at) {
    measured_ = {};
    core_.log.info("the history is near a limit", {{"limit", limit_name(decision.limit)}});
    return auto_compact(core_, *decision.compact_at, "size",
                        [this](bool has_succeeded) { ended(!has_succeeded); });
  }
  const Clock::Steady now = core_.clock.now();
  rests_until_ =
      now + std::max<Clock::Steady::duration>(kRestMin, kRestPerMeasurement * (now - begun));
  ended(false);
}

void SizeCompactor::ended(bool must_retry) {
  measurement_.reset();
  is_busy_ = false;
  must_retry_ = must_retry;
  if (must_retry) rests_until_ = core_.clock.now() + kRestMin;
}

}  // namespace quorate::replica
