#include "server/replica/space/defragmenter.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "server/replica/core/consensus.h"

namespace quorate::replica {
namespace {

// An idle member needs less for a checkpoint and for a sync of its archives.
constexpr std::chrono::seconds kErasureWaitMax{5};
constexpr std::chrono::seconds kErasureRetryPause{5};

}  // namespace

// Scripts compact without --physical, and then defragment. So a running compaction comes first.
void Defragmenter::request(HasTime has_time, Callback<void(Status)> done) {
  if (port_ == nullptr) return done(Status{});
  if (!flusher_.is_compacting()) return repack(std::move(has_time), std::move(done));
  flusher_.when_compacted([this, has_time = std::move(has_time), done = std::move(done)]() mutable {
    repack(std::move(has_time), std::move(done));
  });
}

void Defragmenter::repack(HasTime has_time, Callback<void(Status)> done) {
  // The backend ends with a checkpoint, which should cover the last entries too.
  const BackendBatch& batch = core_.state.batch();
  if (batch.after < batch.applied) installer_.when_written([] {});
  Callback<void(Status)> then = [this, has_time, last = core_.consensus.node().last_index(),
                                 done = std::move(done)](const Status& status) mutable {
    if (!status) return done(status);
    callers_.push_back({std::move(has_time), std::move(done), core_.clock.now() + kErasureWaitMax});
    last_at_request_ = last;
    mark();
  };
  port_->repack(std::move(has_time), std::move(then));
}

// No caller gets its response before the marker is durable. A disk that cannot take the marker may
// still allow the erasure, which frees space.
void Defragmenter::mark() {
  wait_.reset();
  port_->set_marker(Marker::present, [this, request = ++request_](const Status& marked) {
    if (request != request_) return;
    if (!marked) note_failure(marked.error());
    wait_ = Wait{last_at_request_, &Defragmenter::seal};
  });
}

// A member that serves has applied its WAL again, and with it the compactions.
void Defragmenter::resume() {
  has_looked_for_marker_ = true;
  if (port_ == nullptr || port_->marker() == Marker::absent) return;
  core_.log.info("resuming a defragment that a restart has interrupted");
  request([] { return true; },
          [this](const Status& status) {
            if (!status) note_failure(status.error());
          });
}

void Defragmenter::end_turn() {
  if (!has_looked_for_marker_ && core_.lifecycle.is_serving()) resume();
  if (!wait_ || core_.clock.now() < wait_->earliest) return;
  const Wait wait = *wait_;
  // Entries that changed nothing would otherwise reach the backend only with later ones.
  const BackendBatch& batch = core_.state.batch();
  if (batch.after < wait.index && wait.index <= batch.applied && !installer_.is_busy()) {
    flusher_.when_written([] {});
  }
  const char* const obstacle = find_obstacle(wait.index);
  if (obstacle == nullptr) {
    wait_.reset();
    return (this->*wait.then)();
  }
  if (callers_.empty() || can_callers_wait(wait.index)) return;
  core_.log.info("defragment will remove the old entries of the WAL later", {{"reason", obstacle}});
  respond();
}

bool Defragmenter::can_callers_wait(Index index) const {
  if (core_.consensus.node().last_index() != last_at_request_) return false;  // the member is busy
  if (flusher_.durable() >= index && !port_->has_archived(index) && !port_->can_archive()) {
    return false;
  }
  return std::ranges::all_of(callers_, [this](const Caller& each) {
    return core_.clock.now() < each.deadline && each.has_time();
  });
}

// An unreachable follower does not count: it may never return.
const char* Defragmenter::find_obstacle(Index index) const {
  if (flusher_.durable() < index) return "they are not durable in the backend yet";
  if (!port_->has_archived(index)) return "they are not archived yet";
  const auto lacks_them = [&](const raft::Node::PeerProgress& peer) {
    return peer.id != core_.config.id && peer.match < index &&
           (peer.state != raft::ProgressState::probe || peer.recently_active);
  };
  const bool is_needed = std::ranges::any_of(core_.consensus.node().progress(), lacks_them);
  return is_needed ? "a follower is still receiving them" : nullptr;
}

void Defragmenter::seal() {
  port_->seal([this, request = request_](const Result<Index>& last) {
    if (request != request_) return;
    if (!last) return retry({last_at_request_, &Defragmenter::seal}, last.error());
    sealed_ = *last;
    wait_ = Wait{sealed_, &Defragmenter::erase};
  });
}

void Defragmenter::erase() {
  port_->erase_sealed([this, request = request_](const Status& erased) {
    if (request != request_) return;
    if (!erased) return retry({sealed_, &Defragmenter::erase}, erased.error());
    failure_.clear();
    log_erasure(core_.log, erased);
    unmark();
    respond();
  });
}

// A marker that cannot be removed only costs the next start a defragmentation.
void Defragmenter::unmark() {
  if (!port_->is_repacking()) return port_->set_marker(Marker::absent, [](const Status&) {});
  wait_ = Wait{Index{}, &Defragmenter::unmark};
}

void Defragmenter::note_failure(const Error& error) {
  if (std::exchange(failure_, error.message) != error.message) log_erasure(core_.log, error);
}

void Defragmenter::retry(Wait step, const Error& error) {
  note_failure(error);
  step.earliest = core_.clock.now() + kErasureRetryPause;
  wait_ = step;
  respond();
}

void Defragmenter::respond() {
  for (Caller& caller : std::exchange(callers_, {})) caller.done(Status{});
}

}  // namespace quorate::replica
