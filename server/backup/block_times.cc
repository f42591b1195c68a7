#include "server/backup/block_times.h"

namespace quorate::backup {
namespace {

// Arrivals have whole seconds.
constexpr std::chrono::seconds kLateAfter{3};

}  // namespace

BlockTimes::Choice BlockTimes::next(const replica::BackendBatch& batch, Clock::Wall now) {
  if (last_ > now) last_ = batch.time == Clock::Wall{} ? now : batch.time;
  if (!batch.arrived) {
    last_ = std::max(last_, batch.time);
    return {last_, Timing::exact};
  }
  // A busy follower gets some entries only after their commit, and so without an arrival. Those are
  // new if they follow a new block closely.
  if (now - *batch.arrived <= kLateAfter) last_ = now;
  return {now, now - last_ <= kLateAfter ? Timing::prompt : Timing::late};
}

}  // namespace quorate::backup
