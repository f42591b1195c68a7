#include "server/replica/space/defragmenter.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "server/replica/core/consensus.h"

namespace quorate::replica {
namespace {

// An idle member needs less for a checkpoint and for a sync of its archives.
constexpr std::chrono::seconds kErasureWaitMax{5};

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
    ++request_;
    last_at_request_ = last;
    wait_ = Wait{last, &Defragmenter::seal};
  };
  port_->repack(std::move(has_time), std::move(then));
}

void Defragmenter::end_turn() {
  if (!wait_) return;
  const char* const obstacle = find_obstacle(wait_->index);
  if (obstacle == nullptr) {
    const auto then = wait_->then;
    wait_.reset();
    return (this->*then)();
  }
  if (callers_.empty()) return;
  const bool is_idle = core_.consensus.node().last_index() == last_at_request_;
  const bool can_wait = std::ranges::all_of(callers_, [this](const Caller& each) {
    return core_.clock.now() < each.deadline && each.has_time();
  });
  if (is_idle && can_wait) return;
  core_.log.info("defragment will remove the old entries of the WAL later", {{"reason", obstacle}});
  respond();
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
    if (!last) return finish(last.error());
    wait_ = Wait{*last, &Defragmenter::erase};
  });
}

void Defragmenter::erase() {
  port_->erase_sealed([this, request = request_](const Status& erased) {
    if (request == request_) finish(erased);
  });
}

void Defragmenter::finish(const Status& erased) {
  log_erasure(core_.log, erased);
  respond();
}

void Defragmenter::respond() {
  for (Caller& caller : std::exchange(callers_, {})) caller.done(Status{});
}

}  // namespace quorate::replica
