// Tracks when leases expire. Only the leader does this. The tracker decides which leases to revoke
// and to checkpoint, and its owner proposes that. A lease changes only when the entry is applied.
//
// Every lease has one timer in the wheel, set for its end or its next checkpoint. A renewal moves
// the end but not the timer. The timer then fires early and is set again, which happens once per
// TTL instead of once per renewal.
//
//   running --end--> overdue --poll()--> being revoked --applied--> gone
//                       ^                     |
//                       +--- revoke_failed ---+   (or asked for again after kRetryAfter)
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <iosfwd>
#include <optional>
#include <utility>
#include <vector>

#include "common/clock.h"
#include "server/lease/lease_table.h"
#include "server/lease/timer_wheel.h"

namespace quorate::lease {

using LeaseEnds = std::vector<std::pair<Clock::Steady, LeaseId>>;

struct ExpiryOptions {
  // How often the leader checkpoints a lease's remaining TTL. Leases no longer than this are never
  // checkpointed. 0 turns checkpoints off.
  std::chrono::seconds checkpoint_interval{300};  // as in etcd
  // The most revokes that are proposed and not yet applied. It limits how far a mass expiry delays
  // other writes: at 500, clients with a thousand writes under way keep most of their rate.
  std::size_t revokes_in_flight_max = 500;
  // No lease runs for less. etcd writes shorter TTLs into the log, and tells its clients
  // shortest_ttl().
  std::int64_t ttl_min = 1;
};

struct Checkpoint {
  LeaseId id;
  std::int64_t remaining = 0;  // seconds, at least 1
};

// What to propose now.
struct Due {
  std::vector<LeaseId> revokes;  // in order of their ends
  std::vector<Checkpoint> checkpoints;
};

struct Renewal {
  enum class State : std::uint8_t {
    renewed,
    // The lease has expired but is not revoked yet. As in etcd, the response waits until the lease
    // is revoked (TTL 0), or until this member loses leadership (the next leader is asked).
    ended,
    unknown,  // TTL 0
  };
  State state = State::unknown;
  std::int64_t ttl = 0;  // seconds, the whole TTL again
  // The lease has a checkpoint, or one is under way, which would make the next leader expire it too
  // early. Propose a checkpoint of 0, and respond when that is applied.
  bool must_clear_checkpoint = false;
};

// Thread: main.
class ExpiryTracker {
 public:
  using Steady = Clock::Steady;
  static constexpr std::chrono::seconds kRetryAfter{3};  // as in etcd

  // `lease_table` must outlive the tracker.
  ExpiryTracker(const LeaseTable& lease_table, const ExpiryOptions& options);

  // ---- Leadership

  // Every lease runs from now for its TTL, or for the remainder at its last checkpoint, plus
  // `extension`. The extension covers the time in which the old leader may not know that it was
  // replaced. etcd 3.4 also spreads the ends to at most 750 per second, because it revokes at most
  // 1000 per second. We revoke as fast as entries are applied, revokes_in_flight_max at a time, so
  // spreading would only keep dead leases longer.
  // Requires: all entries of earlier terms are applied.
  void promote(Steady now, std::chrono::milliseconds extension);
  // Stops tracking. The owner must drop the revokes that it has not proposed yet. It must never
  // forward them to the next leader, which may have renewed the lease.
  void demote();
  [[nodiscard]] bool is_primary() const { return is_primary_; }

  // ---- For the leader. Requires: is_primary(); `now` never goes back.

  [[nodiscard]] Renewal renew(LeaseId id, Steady now);
  // Whole seconds left. 0 if the lease has expired and is not revoked yet; etcd counts below zero
  // there. Nothing for an unknown lease.
  [[nodiscard]] std::optional<std::int64_t> remaining(LeaseId id, Steady now) const;
  // Handles up to `timers_max` timers that have fired. An expired lease is returned once, and again
  // if it still exists after kRetryAfter.
  [[nodiscard]] Due poll(Steady now, std::size_t timers_max);
  // Call when proposing the revoke has failed. poll() then returns the lease again.
  void revoke_failed(LeaseId id);
  // All leases, in no order.
  [[nodiscard]] LeaseEnds ends() const;

  // ---- Changes applied to the lease table. These do nothing unless is_primary().

  void granted(LeaseId id, Steady now);
  void revoking(LeaseId id);  // call before the lease table removes the lease
  void checkpointed(LeaseId id, std::int64_t remaining);

  void dump(std::ostream& out) const;

 private:
  using Slot = LeaseTable::Slot;
  struct Lifetime {
    Steady end{};
    bool is_being_revoked = false;
    std::uint8_t checkpoints_under_way = 0;  // asked for and not yet applied; stops at 255
  };

  void start(Slot slot, Steady end);
  void rang(Slot slot, Steady now, Due& due);
  void ask_to_revoke(Slot slot, Steady now, Due& due);
  void take_overdue(Steady now, Due& due);
  [[nodiscard]] bool is_overdue(Slot slot, Steady now) const;
  [[nodiscard]] Steady next_checkpoint(Slot slot) const;
  void arm(Slot slot, Steady at);
  void arm_no_later(Slot slot);

  const LeaseTable& lease_table_;
  ExpiryOptions options_;
  bool is_primary_ = false;
  TimerWheel wheel_;
  std::vector<Lifetime> lifetimes_;
  std::deque<Slot> overdue_;  // by their ends; may name leases that have since been revoked
  std::size_t in_flight_ = 0;
};

}  // namespace quorate::lease
