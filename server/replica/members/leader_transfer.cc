#include "server/replica/members/leader_transfer.h"

#include <utility>

#include "common/text/hex.h"
#include "server/replica/base/errors.h"
#include "server/replica/core/consensus.h"

namespace quorate::replica {

void LeaderTransfer::move_to(MemberId to, Done done) {
  core_.thread.check();
  if (core_.lifecycle.is_stopped()) return done(etcd_error::kStopped());
  if (core_.consensus.node().role() != raft::Role::leader) return done(etcd_error::kNotLeader());
  const auto* member = core_.state.members().find(to);
  if (member == nullptr || member->is_learner) return done(etcd_error::kBadTransferee());
  core_.log.info("leadership transfer starting", {{"transferee", to_hex(to)}});
  core_.consensus.step(raft::TransferAsked{to});
  waiting_.push_back({to, core_.ticks.deadline(), std::move(done)});
}

void LeaderTransfer::ask_to_move_to(MemberId to) {
  core_.thread.check();
  if (core_.lifecycle.is_stopped() || core_.lifecycle.is_halted()) return;
  core_.consensus.step(raft::TransferAsked{to});
}

void LeaderTransfer::end_turn() {
  if (waiting_.empty()) return;
  for (auto& each : std::exchange(waiting_, {})) {
    if (core_.consensus.node().leader() == each.to) {
      each.done(Status{});
    } else if (each.deadline_tick <= core_.ticks.now()) {
      each.done(transfer_timed_out());
    } else {
      waiting_.push_back(std::move(each));
    }
  }
}

void LeaderTransfer::stop(const Error& error) {
  for (auto& each : std::exchange(waiting_, {})) each.done(error);
}

}  // namespace quorate::replica
