#include "server/replica/core/apply_loop.h"

#include <algorithm>
#include <mutex>
#include <type_traits>
#include <utility>
#include <variant>

#include "common/ensure.h"
#include "proto/raft.pb.h"
#include "server/raft/entry_log.h"
#include "server/replica/apply/conf_state_json.h"
#include "server/replica/base/entry_time.h"
#include "server/replica/base/errors.h"
#include "server/replica/core/access_listeners.h"
#include "server/replica/core/backend_flusher.h"
#include "server/replica/core/consensus.h"
#include "server/replica/core/lease_coordinator.h"
#include "server/replica/core/proposer.h"
#include "server/replica/core/reads.h"
#include "server/replica/core/space_gate.h"
#include "server/replica/core/watches.h"
#include "server/v2store/namespaces.h"

namespace quorate::replica {
namespace {

constexpr std::chrono::milliseconds kSlowApply{100};  // as in etcd
// For all commands of one run. With less, a follower that serves many reads would fall behind.
constexpr std::size_t kAppliedSlicesMax = 10;

void mark_newest_revision(const Core& core) {
  core.state.times().mark(core.state.store().revision(),
                          std::chrono::floor<std::chrono::seconds>(core.clock.wall()));
}

void note_new_revision(const Core& core, const Command& command,
                       std::optional<mvcc::Second> second) {
  const Revision revision = core.state.store().revision();
  core.state.authors().add(revision, author_of(command));
  if (!second) return mark_newest_revision(core);
  core.state.times().add(revision, *second);
}

// The time in an entry may come from a leader with a wrong clock, or from before an election. So a
// member that has seen the entry arrive keeps the time within that second of its own clock.
std::optional<Clock::Wall> time_of(const raft::Entry& entry, std::optional<mvcc::Second> arrived,
                                   Clock::Wall now) {
  std::optional<Clock::Wall> time = entry_time(entry.data.view());
  if (!time) return std::nullopt;
  if (arrived && std::chrono::floor<std::chrono::seconds>(*time) != *arrived) {
    time = *arrived + std::chrono::milliseconds{999};
  }
  return std::min(*time, now);
}

// A member that catches up cannot tell the age of such an entry. The archive must not take the
// present for its exact time, or the older entries behind it would get that time too.
bool is_from_future(const raft::Entry& entry, Clock::Wall now) {
  constexpr std::chrono::seconds kSkewMax{30};
  return entry_time(entry.data.view()).value_or(now) > now + kSkewMax;
}

bool changes_access(const Request& request) {
  const auto is_change = []<class Kind>(const Kind& kind) {
    if constexpr (std::is_same_v<Kind, V2CommandPtr>) {
      return kind->operation != v2store::Operation::get && kind->key.starts_with(v2store::kAuth);
    }
    return ChangesAccess<Kind>;
  };
  return std::visit(is_change, request);
}

}  // namespace

ApplyLoop::CommandInProgress::CommandInProgress(PendingCommands::Entry entry, Index index)
    : pending{std::move(entry)},
      work{pending.command, index, Work::Waiting{static_cast<bool>(pending.done)}} {}

ApplyLoop::ApplyLoop(const Core& core, const Ports& ports, Parts parts, Index applied)
    : core_{core}, peers_{ports.peers}, tasks_{ports.tasks}, parts_{parts}, applied_{applied} {
  core_.state.batch().after = core_.state.batch().applied = applied_;
}

void ApplyLoop::run() {
  if (is_running_) return;  // the loop below takes what was added meanwhile
  is_running_ = true;
  const Index before = applied_;
  if (!to_apply_.empty() && !in_progress_) begun_ = core_.clock.now();
  if (!to_apply_.empty()) apply_all();
  is_running_ = false;
  if (applied_ != before) {
    ENSURE(applied_ <= core_.consensus.node().commit_index());
    const Clock::Steady now = core_.clock.now();
    const auto took = now - std::exchange(begun_, now);
    core_.state.counters().applies.took(took);
    if (took > kSlowApply) ++core_.state.counters().slow_applies;
    core_.consensus.step(raft::Applied{applied_});
  }
  core_.reads.index_queue().applied(applied_);
}

// Refusing further entries is not enough: a few kilobytes of puts that keep their values can make
// gigabytes of rows. A command that has begun must end, because only then can its rows be written.
// A blocked backend may stay blocked for hours, and linearizable reads and a restart need all
// committed entries applied.
//
// Other members' writers do not wait for this member's deletions, and a compaction gets only one
// slice in each turn. So a member that lacks CPU time would grow its file and index without end.
bool ApplyLoop::waits_for_backend() const {
  const BackendFlusher& flusher = parts_.flusher;
  const auto running = flusher.compaction().running();
  const bool is_behind =
      flusher.unflushed_bytes() > core_.config.unflushed_bytes_max ||
      (running && flusher.deletions().is_outrun(*running, core_.config.quota_bytes));
  return is_behind && !in_progress_ && !flusher.is_backend_blocked();
}

void ApplyLoop::apply_all() {
  const std::lock_guard changing{core_.state.store().change_lock()};
  effort_spent_ = 0;
  while (!to_apply_.empty() && !is_stalled_ && !core_.lifecycle.is_halted()) {
    if (waits_for_backend()) return;
    if (effort_spent_ >= kAppliedSlicesMax * core_.config.slice_effort) return pause();
    const raft::Entry& entry = to_apply_.front();
    ENSURE(entry.index == applied_.next());
    if (!apply(entry)) break;
    applied_ = entry.index;
    to_apply_.pop_front();
    parts_.flusher.entry_applied();
  }
}

bool ApplyLoop::apply(const raft::Entry& entry) {
  const bool is_command = entry.type == raft::EntryType::normal && !entry.data.empty();
  if (is_command && !in_progress_ && !begin_command(entry)) return false;
  ENSURE(!in_progress_ || in_progress_->work.index == entry.index);
  if (is_command && !prepare_command()) return false;
  std::optional<raftpb::ConfChange> change;
  if (entry.type != raft::EntryType::normal && !decode_change(entry, change.emplace())) {
    halt_at(entry, "it is a conf change that this version does not support");
    return false;
  }
  std::optional<Clock::Wall> time;
  if (is_command) {
    const Clock::Wall now = core_.clock.wall();
    const auto arrived = core_.consensus.arrivals().take(entry.index);
    time = time_of(entry, arrived, now);
    parts_.flusher.before_command(time.value_or(now));
    if (!arrived && is_from_future(entry, now)) core_.state.batch().arrived = mvcc::Second{};
  }
  // Record the applied index before the entry's effects. A callback below may write the batch. If
  // the backend held the effects without the index, a restart would apply the entry again.
  BackendBatch& batch = core_.state.batch();
  batch.applied = entry.index;
  batch.log_bytes += raft::cost_bytes(entry);
  batch.term = entry.term;
  if (is_command) {
    finish_command(time);
  } else if (change) {
    apply_conf_change(entry.index, *change);
  } else {
    parts_.leases.term_began(entry.term);  // a leader's first entry
  }
  return true;
}

bool ApplyLoop::begin_command(const raft::Entry& entry) {
  if (auto pending = core_.proposer.take_pending(entry.data)) {
    in_progress_.emplace(std::move(*pending), entry.index);
    return true;
  }
  auto decoded = decode_command(entry.data, core_.clock.wall());
  if (!decoded) {
    halt_at(entry, decoded.error().message);
    return false;
  }
  in_progress_.emplace(PendingCommands::Entry{std::move(*decoded), {}}, entry.index);
  return true;
}

// True once the command can take effect. Each command begins with a whole slice, so a small one is
// never split.
bool ApplyLoop::prepare_command() {
  mvcc::Effort effort{core_.config.slice_effort};
  while (!is_stalled_) {
    const mvcc::Progress progress = core_.state.prepare(in_progress_->work, effort);
    if (progress == mvcc::Progress::done) break;
    progress == mvcc::Progress::paused ? pause() : fetch_wanted_rows();
  }
  effort_spent_ += core_.config.slice_effort - effort.left();
  return !is_stalled_;
}

void ApplyLoop::pause() {
  is_stalled_ = true;
  tasks_.later([this] {
    is_stalled_ = false;
    run();
  });
}

// Rows in the page cache arrive inside the call.
void ApplyLoop::fetch_wanted_rows() {
  is_stalled_ = true;
  const std::vector<RowNumber>& wanted = in_progress_->work.wanted.numbers();
  core_.reads.fetch_rows(wanted, [this](Result<std::vector<mvcc::RowPtr>> rows) {
    ENSURE(is_stalled_);
    ENSURE(in_progress_);
    if (!rows) {
      return core_.lifecycle.halt(
          "the backend file cannot be read: " + rows.error().message +
          ". Check the disk. If the file is corrupt: " + std::string{kHowToReplaceMember});
    }
    in_progress_->work.wanted.arrived(std::move(*rows));
    is_stalled_ = false;
    run();
  });
}

void ApplyLoop::end_turn() {
  if (!to_apply_.empty() && !is_stalled_ && !waits_for_backend()) pause();  // until the next turn
  mvcc::Store& store = core_.state.store();
  if (!store.cache().is_releasing()) return;
  store.flushed({});
  tasks_.later([] {});  // starts another turn
}

void ApplyLoop::finish_command(std::optional<Clock::Wall> time) {
  mvcc::Store& store = core_.state.store();
  const std::size_t rows_before = core_.state.batch().rows.size();
  const Revision before = store.revision();
  Result<Applied> result = core_.state.apply(in_progress_->work);
  ENSURE(!store.is_writing());
  // A command makes at most one revision, and a command that fails makes none.
  ENSURE(store.revision() == before || (result && store.revision() == before.next()));
  auto second = core_.consensus.arrivals().take(in_progress_->work.index);
  BackendBatch& batch = core_.state.batch();
  if (time) {
    batch.time = std::max(batch.time, *time);
    if (!second) second = std::chrono::floor<std::chrono::seconds>(*time);
  } else {
    batch.arrived =
        std::min(batch.arrived.value_or(mvcc::Second::max()), second.value_or(mvcc::Second{}));
  }
  if (store.revision() != before) note_new_revision(core_, in_progress_->work.command, second);
  parts_.watches.applied(rows_before);
  PendingCommands::Entry done = std::move(in_progress_->pending);
  in_progress_.reset();
  if (std::holds_alternative<etcdserverpb::LeaseRevokeRequest>(done.command.request)) {
    parts_.leases.wake();
  }
  if (result && changes_access(done.command.request)) parts_.access.notify();
  if (done.done) done.done(done.command, std::move(result));
  core_.reads.write_ended();
}

void ApplyLoop::apply_conf_change(Index index, const raftpb::ConfChange& change) {
  ENSURE(to_apply_.size() == 1);  // Raft holds later entries back until it knows the outcome
  const raft::Node& node = core_.consensus.node();
  raft::ConfChange for_raft = to_raft_change(change);
  Status status = node.can_apply(for_raft);
  if (status) status = core_.state.change_members(change);
  if (!status) {
    core_.log.warn("a conf change was refused", {{"error", status.error().message}});
    for_raft.member = MemberId{};
  }
  core_.consensus.step(raft::ConfApplied{index, for_raft, !core_.consensus.leader_takes_pins()});
  core_.state.change_bucket(Bucket::meta, "confState", to_json(node.conf_state()));
  peers_.set_members(core_.state.members());
  parts_.members.respond(RequestId{change.id()}, status);
}

void ApplyLoop::halt_at(const raft::Entry& entry, const std::string& why) {
  core_.lifecycle.halt("Raft log entry " + std::to_string(entry.index.value()) +
                       " cannot be applied: " + why +
                       ". If another member runs a later version, upgrade this one. Otherwise "
                       "restore all members from a snapshot");
}

void ApplyLoop::stop(const Error& error) {
  if (!in_progress_ || !in_progress_->pending.done) return;
  std::exchange(in_progress_->pending.done, nullptr)(in_progress_->pending.command, error);
}

// While this is true, the member refuses new entries. Applying and flushing reduce each backlog
// without new entries, so the member cannot deadlock.
bool ApplyLoop::is_backend_behind() const {
  const raft::Node& node = core_.consensus.node();
  const std::size_t most = core_.config.unflushed_bytes_max;
  const bool cannot_apply = node.commit_index() > applied_ && node.log_bytes() > 2 * most;
  return cannot_apply || parts_.flusher.unflushed_bytes() > most ||
         parts_.flusher.unwritten_log_bytes() > most ||
         (parts_.flusher.is_short_of_space() && has_backlog_above(most / 64));
}

// Durable entries that are not committed do not count: they may need later entries to commit.
bool ApplyLoop::has_backlog_above(std::size_t bytes_max) const {
  std::size_t bytes = core_.consensus.unsynced_bytes() + parts_.flusher.backlog_bytes();
  for (const raft::Entry& entry : to_apply_) {
    if (bytes > bytes_max) break;
    bytes += raft::cost_bytes(entry);
  }
  return bytes > bytes_max;
}

// ---- Restoring

Status ApplyLoop::restore_state(const Restored& restored) {
  ENSURE(restored.applied >= applied_);
  ENSURE(!is_running_);
  ENSURE(!in_progress_);
  ENSURE(!parts_.flusher.is_compacting());
  const auto unfinished_compaction = core_.state.restore_state(restored);
  if (!unfinished_compaction) return unfinished_compaction.error();
  mark_newest_revision(core_);
  parts_.flusher.restored(restored.applied, restored.size);
  parts_.quota.restored();
  core_.reads.pins().make_void();
  if (*unfinished_compaction) parts_.flusher.resume_compaction(**unfinished_compaction);
  return {};
}

// Reads under way fail. Watchers read the events that they have missed from the new history.
Status ApplyLoop::restore_snapshot(const Restored& restored) {
  ENSURE(to_apply_.empty());
  const Revision before = core_.state.store().revision();
  if (Status status = restore_state(restored); !status) return status;
  const Revision after = core_.state.store().revision();
  if (after < before) {
    core_.lifecycle.halt(
        "the leader's snapshot ends at revision " + std::to_string(after.value()) +
        ", but this member had revision " + std::to_string(before.value()) +
        ": their histories differed. This member now holds the leader's data. Start it again to "
        "keep that data, or stop all members and restore all from the same snapshot");
    return {};
  }
  parts_.watches.restored();
  parts_.access.notify();
  applied_ = restored.applied;
  peers_.set_members(core_.state.members());
  core_.consensus.step(raft::Applied{applied_});
  core_.reads.index_queue().applied(applied_);
  return {};
}

}  // namespace quorate::replica
