// Disarms this member's NOSPACE alarm once the member has space again. Maintenance scripts often
// wait for a healthy endpoint before they disarm, and no endpoint is healthy during an alarm.
//
// Only a member knows its own use and quota. So an alarm that names an etcd, or no member, stays.
#pragma once

#include <optional>

#include "common/clock.h"
#include "common/log/log.h"
#include "server/replica/replica.h"

namespace quorate {

// Thread: main.
class SpaceAlarm {
 public:
  // The arguments must outlive this.
  SpaceAlarm(replica::Replica& replica, const Clock& clock, const Log& log)
      : replica_{replica}, clock_{clock}, log_{log} {}

  void tick();  // about once a second

 private:
  [[nodiscard]] bool is_needless() const;
  void disarm();

  replica::Replica& replica_;
  const Clock& clock_;
  const Log& log_;
  std::optional<Clock::Steady> needless_since_;
  bool is_disarming_ = false;
};

}  // namespace quorate
