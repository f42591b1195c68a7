// Decides when the history is compacted automatically, and at which revision. Only the leader
// compacts, but every member tracks the revisions, so that a new leader can go on at once.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>

#include "common/clock.h"
#include "common/id.h"

namespace quorate::replica {

// Thread: main.
class AutoCompaction {
 public:
  enum class Duty : std::uint8_t { compact, watch };  // the leader compacts; the others only track

  virtual ~AutoCompaction() = default;
  // Returns the revision to compact at, if one is due. Call often, but not during a compaction.
  [[nodiscard]] virtual std::optional<Revision> poll(Revision newest, Duty duty) = 0;
  // Call when the store is compacted at the revision from poll(), even if somebody else did it.
  virtual void succeeded(Revision at) = 0;
};

// Keeps the history of the last `period`. It compacts once per period, but at least hourly, at the
// revision that was current one period ago. As in etcd, time is cut into steps, each step records a
// revision, and the first compaction comes after a full period.
class PeriodicCompaction final : public AutoCompaction {
 public:
  // `clock` must outlive this object. Requires: period > 0.
  PeriodicCompaction(std::chrono::nanoseconds period, const Clock& clock);
  [[nodiscard]] std::optional<Revision> poll(Revision newest, Duty duty) override;
  void succeeded(Revision at) override;

 private:
  [[nodiscard]] bool is_due(Duty duty) const;

  const Clock& clock_;
  std::chrono::nanoseconds step_;
  std::chrono::nanoseconds interval_;  // between compactions
  std::size_t kept_;                   // how many recorded revisions span the period
  std::deque<Revision> noted_;
  Clock::Steady next_;              // of the next step
  Clock::Steady last_;              // of the last success; at first, of the construction
  std::chrono::nanoseconds pause_;  // from last_ to the next compaction
  Revision done_{-1};
};

// Keeps a fixed number of revisions, and checks every five minutes.
class RevisionCompaction final : public AutoCompaction {
 public:
  // `clock` must outlive this object. Requires: revisions > 0.
  RevisionCompaction(std::int64_t revisions, const Clock& clock);
  [[nodiscard]] std::optional<Revision> poll(Revision newest, Duty duty) override;
  void succeeded(Revision at) override { done_ = at; }

 private:
  const Clock& clock_;
  std::int64_t revisions_;
  Clock::Steady next_;
  Revision done_{0};
};

}  // namespace quorate::replica
