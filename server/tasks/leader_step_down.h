// A leader gives the lead away before it can no longer lead well: otherwise the others would write
// nothing until they have missed it and held an election.
#pragma once

#include <chrono>
#include <optional>

#include "common/clock.h"
#include "common/log/log.h"
#include "server/net/loop/timer_wheel.h"
#include "server/peers.h"
#include "server/replica/replica.h"

namespace quorate {

// Thread: main.
class LeaderStepDown {
 public:
  // All but the log outlive it. An election takes `election_timeout` or a little more.
  LeaderStepDown(replica::Replica& replica, const Peers& peers, net::TimerWheel& timers,
                 const Clock& clock, std::chrono::nanoseconds election_timeout, Log log)
      : replica_{replica},
        peers_{peers},
        timers_{timers},
        clock_{clock},
        election_timeout_{election_timeout},
        log_{std::move(log)} {}

  // Call again and again while this member stops: it may become the leader meanwhile. False while
  // the leadership is on its way to another member, for at most one election timeout.
  [[nodiscard]] bool before_stop();
  // Call from time to time. `log_waits`: for how long the log's disk has finished nothing that it
  // was asked for. A full disk refuses puts: see docs/limits.md.
  void look_at_disk(std::chrono::nanoseconds log_waits, bool is_full);

 private:
  replica::Replica& replica_;
  const Peers& peers_;
  net::TimerWheel& timers_;
  const Clock& clock_;
  std::chrono::nanoseconds election_timeout_;
  Log log_;
  net::Timer timeout_;  // armed while another member is asked before a stop
  int transfers_before_stop_ = 0;
  std::optional<Clock::Steady> given_away_;
};

}  // namespace quorate
