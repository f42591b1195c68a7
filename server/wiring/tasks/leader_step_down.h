// Transfers leadership when the leader is about to stop, or its disk is bad. Otherwise the cluster
// would accept no writes until the followers had timed out and elected a new leader, or could add
// no member. Also moves the leadership away from a member with a bad network.
#pragma once

#include <chrono>
#include <optional>

#include "common/clock.h"
#include "common/log/log.h"
#include "server/membership/leader_links.h"
#include "server/net/loop/timer_wheel.h"
#include "server/replica/replica.h"
#include "server/runtime/peers.h"

namespace quorate {

// Thread: main.
class LeaderStepDown {
 public:
  // The referenced arguments must outlive this object. An election takes `election_timeout` or a
  // little more.
  LeaderStepDown(replica::Replica& replica, Peers& peers, net::TimerWheel& timers,
                 const Clock& clock, std::chrono::nanoseconds election_timeout, Log log)
      : replica_{replica},
        peers_{peers},
        timers_{timers},
        clock_{clock},
        election_timeout_{election_timeout},
        log_{std::move(log)},
        links_{replica.config().id, election_timeout} {}

  // Call repeatedly while this member stops, because it may become the leader meanwhile. Returns
  // false while a leadership transfer is under way, for at most one election timeout, and for a
  // moment after it.
  [[nodiscard]] bool before_stop();
  // Call from time to time. `log_waits` is how long the WAL's disk has had pending writes without
  // finishing one. A full disk refuses puts: see docs/limits.md.
  void look_at_disk(std::chrono::nanoseconds log_waits, bool is_full);
  // Call from time to time while the backend is corrupt or unreadable: this member can send no
  // snapshot.
  void backend_is_corrupt();
  void backend_is_unreadable() {
    give_way("the backend cannot be read; transferring leadership", {});
  }
  // Call at each tick, on followers too.
  void look_at_links();
  [[nodiscard]] membership::LinkReport link_report() const;

 private:
  void give_way(const char* message, std::chrono::nanoseconds log_waits);
  void transfer_to(MemberId heir);
  void ask_for_links(MemberId member);
  [[nodiscard]] bool can_lead() const;

  replica::Replica& replica_;
  Peers& peers_;
  net::TimerWheel& timers_;
  const Clock& clock_;
  std::chrono::nanoseconds election_timeout_;
  Log log_;
  membership::LeaderLinks links_;
  Clock::Steady unfit_until_{};  // a while after this member last had a reason not to lead
  net::Timer timeout_;           // armed during a transfer that before_stop() started
  int transfers_before_stop_ = 0;
  Clock::Steady forwards_until_{};
  std::optional<Clock::Steady> last_transfer_;
};

}  // namespace quorate
