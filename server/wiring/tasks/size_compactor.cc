#include "server/wiring/tasks/size_compactor.h"

#include <algorithm>
#include <utility>

#include "server/backend/read/value_sizes.h"
#include "server/runtime/part_settings.h"
#include "server/wiring/tasks/auto_compactor.h"

namespace quorate {
namespace {

// While live data keeps the quota nearly full, `status` needs recent measurements. Those take at
// most a twentieth of the time.
constexpr int kRestPerMeasurement = 20;
constexpr std::chrono::seconds kRestMin{1};

}  // namespace

SizeCompactor::SizeCompactor(Runtime& runtime, replica::Replica& replica)
    : runtime_{runtime},
      replica_{replica},
      backend_path_{data_layout(runtime.config.member).backend.string()} {}

void SizeCompactor::end_turn() {
  if (is_busy_ || !replica_.quota().compacts_by_size()) return;
  replica::StoreUse use = replica_.quota().use();
  const bool is_leader = replica_.node().role() == raft::Role::leader;
  if (!is_leader && use.quota.wanted_bytes == 0) use.quota = {};
  if (!use.is_nearly_full(replica::Limit::quota)) replica_.quota().set_mostly_live(false);
  if (!use.is_nearly_full(replica::Limit::disk)) replica_.quota().set_history_spent(false);
  const auto is_nearly_full = [&](replica::Limit limit) { return use.is_nearly_full(limit); };
  if (std::ranges::any_of(replica::kAllLimits, is_nearly_full) && is_due(use)) measure(use);
}

bool SizeCompactor::is_due(const replica::StoreUse& use) const {
  if (replica_.is_compacting() || replica_.is_installing_snapshot()) return false;
  if (replica_.store().is_writing() || replica_.node().leader() == MemberId{}) return false;
  const bool has_rested = runtime_.clock.now() >= rests_until_;
  if (must_retry_) return has_rested;
  if (use.quota.wanted_bytes > 0 || use.has_moved_since(measured_)) return true;
  // A delete makes history out of live data, and hardly changes the use.
  const bool has_changed = measured_revision_ != replica_.store().revision() ||
                           measured_.quota.used_bytes != use.quota.used_bytes ||
                           use.disk.wanted_bytes > measured_.disk.wanted_bytes;
  return has_rested && has_changed &&
         (use.is_nearly_full(replica::Limit::quota) || use.is_pressing(replica::Limit::disk));
}

void SizeCompactor::measure(const replica::StoreUse& use) {
  const Revision compacted = replica_.store().compacted();
  is_busy_ = true;
  measured_ = use;
  measured_revision_ = replica_.store().revision();
  measurement_ = Measurement{runtime_.clock.now(),
                             compacted,
                             replica_.reads().pins().take(),
                             {measured_revision_, compacted}};
  replica_.when_written([this] { walk(); });
}

// Somebody else's compaction would wait for the pin, and may make this member's own unnecessary.
bool SizeCompactor::goes_on() {
  const Measurement& measurement = measurement_.value();
  const bool is_outdated = measurement.pin.is_void() || replica_.is_installing_snapshot() ||
                           measurement.compacted != replica_.store().compacted() ||
                           !replica_.quota().compacts_by_size();
  if (!is_outdated) return true;
  measured_ = {};
  ended(false);
  return false;
}

void SizeCompactor::walk() {
  if (is_closed_ || !goes_on()) return;
  Measurement& measurement = measurement_.value();
  if (!measurement.walk.advance(replica_.store().index())) {
    return replica_.later([this] { walk(); });
  }
  const auto time_bytes =
      static_cast<std::int64_t>(replica_.state().times().memory_bytes_from(measurement.compacted));
  if (!worker_) worker_.emplace("history-size");
  worker_->post([this, &measurement, time_bytes] {
    const auto read = [this](std::span<const RowNumber> rows) {
      return backend::read_value_sizes(backend_path_, rows, is_closed_);
    };
    runtime_.loop.post([this, history = measurement.walk.measure(read, time_bytes)] {
      if (!goes_on()) return;
      if (history) return decide(*history);
      runtime_.log.warn("failed to measure the history", {{"error", history.error().message}});
      ended(true);
    });
  });
}

void SizeCompactor::decide(const replica::MeasuredHistory& history) {
  const Clock::Steady begun = std::exchange(measurement_, std::nullopt).value().begun;
  const replica::SizeDecision decision = decide_by_size(measured_, history);
  replica::Quota& quota = replica_.quota();
  quota.set_mostly_live(decision.is_mostly_live);
  quota.set_history_spent(decision.is_history_spent);
  // A write that came later may follow a delete that the measurement lacks.
  const bool still_waits = measured_.quota.wanted_bytes > 0 && quota.use().quota.wanted_bytes > 0;
  if (still_waits) quota.refuse_waiting(decision.capacity_bytes);
  if (still_waits && decision.admits_one) quota.admit_first();
  if (decision.compact_at) {
    if (replica_.config().is_compaction_default) quota.set_default_compaction(*decision.compact_at);
    measured_ = {};
    runtime_.log.info("the history is near a limit", {{"limit", limit_name(decision.limit)}});
    return auto_compact(replica_, *decision.compact_at, "size", runtime_.log,
                        [this](bool has_succeeded) { ended(!has_succeeded); });
  }
  const Clock::Steady now = runtime_.clock.now();
  rests_until_ =
      now + std::max<Clock::Steady::duration>(kRestMin, kRestPerMeasurement * (now - begun));
  ended(false);
}

void SizeCompactor::ended(bool must_retry) {
  measurement_.reset();
  is_busy_ = false;
  must_retry_ = must_retry;
  if (must_retry) rests_until_ = runtime_.clock.now() + kRestMin;
}

void SizeCompactor::close() {
  is_closed_ = true;
  worker_.reset();
  measurement_.reset();
}

}  // namespace quorate
