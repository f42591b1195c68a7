// Committed entries become state, in their order.
#include <utility>

#include "common/ensure.h"
#include "proto/raft.pb.h"
#include "server/raft/entry_log.h"
#include "server/replica/apply/conf_state_json.h"
#include "server/replica/errors.h"
#include "server/replica/replica.h"

namespace quorate::replica {
namespace {

constexpr std::chrono::milliseconds kSlowApply{100};  // as in etcd

}  // namespace

void Replica::apply_committed() {
  if (is_applying_) return;  // the loop below takes what was added meanwhile
  is_applying_ = true;
  const Index before = applied_;
  const Clock::Steady begun = to_apply_.empty() ? Clock::Steady{} : clock_.now();
  while (!to_apply_.empty() && !is_stalled_ && !is_halted_) {
    const raft::Entry& entry = to_apply_.front();
    ENSURE(entry.index == applied_.next());
    if (!apply(entry)) break;
    applied_ = entry.index;
    to_apply_.pop_front();
  }
  is_applying_ = false;
  if (applied_ != before) {
    if (clock_.now() - begun > kSlowApply) ++machine_.counters().slow_applies;
    step(raft::Applied{applied_});
  }
  reads_.applied(applied_);
}

bool Replica::apply(const raft::Entry& entry) {
  const bool is_command = entry.type == raft::EntryType::normal && !entry.data.empty();
  if (is_command && !in_progress_ && !begin_command(entry)) return false;
  if (is_command && fetch_needed_rows()) return false;
  std::optional<raftpb::ConfChange> change;
  if (entry.type != raft::EntryType::normal && !decode_change(entry, change.emplace())) {
    halt_at(entry, "it is not a conf change that this version knows");
    return false;
  }
  // Record the applied index before the entry's effects. A callback below may write the batch. If
  // the backend held the effects without the index, a restart would apply the entry again.
  machine_.batch().applied = entry.index;
  machine_.batch().log_bytes += raft::cost_bytes(entry);
  machine_.batch().term = entry.term;
  if (is_command) {
    finish_command();
  } else if (change) {
    apply_conf_change(entry.index, *change);
  } else {
    leases_.term_began(entry.term);  // a leader's first entry
  }
  return true;
}

void Replica::finish_command() {
  const std::size_t rows_before = machine_.batch().rows.size();
  Result<Applied> result = [this] {
    const mvcc::Store::Loan loan{store(), in_progress_->held};
    return machine_.apply(in_progress_->work);
  }();
  show_rows(rows_before);
  PendingCommands::Entry done = std::move(in_progress_->pending);
  in_progress_.reset();
  if (std::holds_alternative<etcdserverpb::LeaseRevokeRequest>(done.command.request)) {
    leases_.wake();
  }
  if (done.done) done.done(done.command, std::move(result));
}

bool Replica::begin_command(const raft::Entry& entry) {
  if (auto pending = pending_.take(entry.data)) {
    in_progress_.emplace(std::move(*pending), entry.index);
    return true;
  }
  auto decoded = decode_command(entry.data, clock_.wall());
  if (!decoded) {
    halt_at(entry, decoded.error().message);
    return false;
  }
  in_progress_.emplace(PendingCommands::Entry{std::move(*decoded), {}}, entry.index);
  return true;
}

void Replica::halt_at(const raft::Entry& entry, const std::string& why) {
  halt("log entry " + std::to_string(entry.index.value()) + " cannot be applied: " + why +
       ". If another member runs a later version, upgrade this one. Otherwise restore all members "
       "from a snapshot");
}

// True if the command needs rows that are only in the backend. Applying then pauses until the rows
// arrive.
bool Replica::fetch_needed_rows() {
  const mvcc::Store::Loan loan{store(), in_progress_->held};
  const auto needed = machine_.needed_rows(in_progress_->work);
  if (needed.empty()) return false;
  is_stalled_ = true;
  reader_.fetch_rows(needed, [this](Result<std::vector<mvcc::RowPtr>> rows) {
    if (!rows) {
      return halt("the table's file cannot be read: " + rows.error().message +
                  ". Check the disk. If the file is damaged: " + std::string{kHowToReplaceMember});
    }
    hold(std::move(*rows), in_progress_->held);
    is_stalled_ = false;
    apply_committed();
  });
  return true;
}

void Replica::apply_conf_change(Index index, const raftpb::ConfChange& change) {
  raft::ConfChange for_raft = to_raft_change(change);
  Status status = node_.can_apply(for_raft);
  if (status) status = machine_.change_members(change);
  if (!status) {
    log_.warn("a conf change was refused", {{"error", status.error().message}});
    for_raft.changes[0].member = MemberId{};
  }
  step(raft::ConfApplied{index, std::move(for_raft)});
  machine_.change_bucket(Bucket::meta, "confState", to_json(node_.conf_state()));
  ports_.peers.set_members(members());
  changes_.respond(RequestId{change.id()}, status);
}

}  // namespace quorate::replica
