#include "server/wiring/tasks/defragmenter.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace quorate {
namespace {

// An idle member needs less for a checkpoint and for a sync of its archives.
constexpr std::chrono::seconds kErasureWaitMax{5};

}  // namespace

Defragmenter::Defragmenter(replica::MaintenancePort& backend, wal::Wal& wal,
                           replica::Replica& replica, const Backups& backups, const Clock& clock,
                           Log log)
    : backend_{backend},
      wal_{wal},
      replica_{replica},
      backups_{backups},
      clock_{clock},
      log_{std::move(log)} {}

void Defragmenter::defragment(HasTime has_time, Callback<void(Status)> done) {
  // The backend ends with a checkpoint, which should cover the last entries too.
  if (replica_.state().batch().after < replica_.applied()) replica_.when_written([] {});
  Callback<void(Status)> then = [this, has_time, last = replica_.node().last_index(),
                                 done = std::move(done)](const Status& status) mutable {
    if (!status) return done(status);
    callers_.push_back({std::move(has_time), std::move(done), clock_.now() + kErasureWaitMax});
    ++request_;
    last_at_request_ = last;
    wait_ = Wait{last, &Defragmenter::seal};
  };
  backend_.defragment(std::move(has_time), std::move(then));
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
  const bool is_idle = replica_.node().last_index() == last_at_request_;
  const bool can_wait = std::ranges::all_of(callers_, [this](const Caller& each) {
    return clock_.now() < each.deadline && each.has_time();
  });
  if (is_idle && can_wait) return;
  log_.info("defragment will remove the old entries of the WAL later", {{"reason", obstacle}});
  respond();
}

// An unreachable follower does not count: it may never return.
const char* Defragmenter::find_obstacle(Index index) const {
  if (durable_ < index) return "they are not durable in the backend yet";
  if (!backups_.has_archived(index)) return "they are not archived yet";
  const bool is_needed = std::ranges::any_of(replica_.node().progress(), [&](const auto& peer) {
    return peer.id != replica_.config().id && peer.match < index &&
           (peer.state != raft::ProgressState::probe || peer.recently_active);
  });
  return is_needed ? "a follower is still receiving them" : nullptr;
}

void Defragmenter::seal() {
  wal_.seal([this, request = request_](const Result<Index>& last) {
    if (request != request_) return;
    if (!last) return finish(last.error());
    wait_ = Wait{*last, &Defragmenter::erase};
  });
}

void Defragmenter::erase() {
  wal_.erase_sealed([this, request = request_](const Status& erased) {
    if (request == request_) finish(erased);
  });
}

void Defragmenter::finish(const Status& erased) {
  wal::log_erasure(log_, erased);
  respond();
}

void Defragmenter::respond() {
  for (Caller& caller : std::exchange(callers_, {})) caller.done(Status{});
}

}  // namespace quorate
