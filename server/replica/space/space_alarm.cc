#include "server/replica/space/space_alarm.h"

#include <chrono>
#include <cstdint>
#include <utility>

#include "server/replica/core/proposer.h"

namespace quorate::replica {
namespace {

// The margin and the delay keep a store near its quota from raising and ending the alarm in turns.
constexpr std::int64_t kDisarmBelowFifths = 4;
constexpr std::chrono::seconds kDisarmDelay{20};

}  // namespace

void SpaceAlarm::tick() {
  if (!is_needless()) return needless_since_.reset();
  const Clock::Steady now = core_.clock.now();
  if (!needless_since_) needless_since_ = now;
  if (now - *needless_since_ >= kDisarmDelay && !is_disarming_) disarm();
}

bool SpaceAlarm::is_needless() const {
  if (installer_.is_busy() || !quota_.has_own_alarm()) return false;
  return quota_.lasting_bytes() < quota_.use().quota.limit_bytes / 5 * kDisarmBelowFifths;
}

// If the proposal fails, a later tick makes another.
void SpaceAlarm::disarm() {
  is_disarming_ = true;
  etcdserverpb::AlarmRequest request;
  request.set_action(etcdserverpb::AlarmRequest::DEACTIVATE);
  request.set_memberid(core_.config.id.value());
  request.set_alarm(etcdserverpb::NOSPACE);
  auto ended = [this](const Command&, const Result<Applied>& result) {
    is_disarming_ = false;
    if (!result) return;
    needless_since_.reset();
    core_.log.info("disarmed this member's NOSPACE alarm, because it is well below its quota");
  };
  core_.proposer.propose_own({}, std::move(request), std::move(ended));
}

}  // namespace quorate::replica
