// Judges each decision of a leader to promote a learner by itself. The leader's log tells of the
// decision; the checker compares it with what the learner has really done.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>

#include "common/log/log.h"
#include "tests/sim/replica_member.h"

namespace raftpb {
class ConfChange;
}

namespace quorate::sim {

class PromotionChecker final : public LogSink {
 public:
  // `decided` is called for each decision.
  PromotionChecker(const Scheduler& scheduler, std::function<void()> decided)
      : scheduler_{scheduler}, decided_{std::move(decided)} {}

  void happened(const raftpb::ConfChange& change);  // it is committed
  void ticks(ReplicaMember& member);                // call before the tick
  void stepped(const ReplicaMember& member);
  // True if this member is a learner that serves, and was added with the mark.
  [[nodiscard]] bool awaits_promotion(const ReplicaMember& member) const;
  // True if this member's state has no learner that was added with the mark.
  [[nodiscard]] bool has_promoted_all(const ReplicaMember& member) const;

  void write(LogLevel level, const LogMessage& message, LogFields fields) override;

 private:
  // A leader's time is its ticks, because a paused leader cannot know how long it has slept.
  struct Moment {
    Time time;
    Term term;
    Index commit;
    bool was_idle = false;  // nothing kept it from promoting, and it promoted nobody
  };
  // The most that a learner has ever done.
  struct Record {
    Time first_served;
    Time last_served;
    Index logged;
    Index applied;
  };

  void judge(MemberId learner) const;

  const Scheduler& scheduler_;
  std::function<void()> decided_;
  std::set<MemberId> marked_;
  std::map<MemberId, Record> records_;
  std::map<MemberId, std::deque<Moment>> reigns_;  // the last ticks as leader, the newest first
  ReplicaMember* ticking_ = nullptr;
};

}  // namespace quorate::sim
