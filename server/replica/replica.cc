#include "server/replica/replica.h"

#include <utility>

#include "common/ensure.h"
#include "server/replica/errors.h"

namespace quorate::replica {
namespace {

watch::Config watch_config(const Config& config) {
  watch::Config out;
  out.cluster = config.cluster;
  out.member = config.id;
  out.fragment_bytes = config.request_bytes_max + (std::size_t{512} << 10);
  out.progress_interval = config.watch_progress_interval;
  return out;
}

// Leaders begin with term 2, so a log of term 1 holds only what its member wrote at its first
// start.
raft::Restored with_founding(raft::Restored log) {
  log.is_founding =
      log.start_index == Index{} && !log.entries.empty() && log.entries.back().term == Term{1};
  return log;
}

}  // namespace

Replica::Replica(Config config, Ports ports, raft::Restored restored, Rng rng, const Clock& clock,
                 Log log)
    : config_{std::move(config)},
      gate_{ports.backend, ports.tasks},
      ports_{ports.log,      gate_,        ports.peers,
             ports.tasks,    ports.tokens, std::move(ports.hash_password),
             ports.snapshots},
      clock_{clock},
      log_{std::move(log)},
      machine_{
          StateMachine::Options{
              .memory = {config_.cache_bytes_max, config_.current_bytes_max},
              .lease_ttl_min = config_.lease_ttl_min,
              .lease_checkpoint_interval = config_.lease_checkpoint_interval,
              .learners_max = config_.learners_max,
              .marks_entries = config_.marks_entries,
              .compacted = [this](Revision at, Revision before) { flusher_.compact(at, before); },
              .hash_password = std::move(ports_.hash_password)},
          ports_.tokens, clock_, log_},
      rng_{rng},
      node_{config_.raft, rng, with_founding(std::move(restored))},
      ids_{config_.id, rng_.fork().next()},
      ticks_{config_.request_timeout_ticks},
      core_{config_, clock_, log_, ticks_, ids_, machine_, *this},
      reads_{config_.read_retry_ticks, config_.request_timeout_ticks},
      reader_{store(), ports_, pins_, config_.looked_up_min},
      compaction_hashes_{
          store(), [this](HistoryConsumer& consumer) { return make_history_read({}, consumer); }},
      hasher_{store(), compaction_hashes_,
              [this](HistoryConsumer& consumer) { return make_history_read({}, consumer); }},
      watch_history_{reader_.context(0), reader_.rows(), [this] { return node_.term(); }},
      watches_{watch_config(config_), watch_history_, clock_, rng_.fork(), store().revision()},
      flusher_{core_, ports_, pins_, compaction_hashes_},
      quota_{core_, flusher_},
      leases_{core_, ports_.peers},
      v2_expiry_{core_},
      changes_{core_, ports_.peers},
      transfers_{core_},
      publication_{core_},
      corruption_checker_{core_, compaction_hashes_, hasher_, ports_.peers},
      history_check_{core_, hasher_, ports_.peers},
      start_guard_{core_, ports_.peers},
      installer_{core_, ports_.snapshots, gate_, flusher_,
                 [this](const Restored& state) { return restore_snapshot(state); }},
      applied_{node_.applied_index()} {
  machine_.batch().after = machine_.batch().applied = applied_;
}

// ---- Called by the owner

Status Replica::restore_state(const Restored& restored) {
  thread_checker_.check();
  ENSURE(restored.applied >= applied_);
  ENSURE(!in_progress_);
  ENSURE(!flusher_.is_compacting());
  const auto unfinished_compaction = machine_.restore_state(restored);
  if (!unfinished_compaction) return unfinished_compaction.error();
  flusher_.set_size(restored.size);
  pins_.make_void();
  if (*unfinished_compaction) flusher_.resume_compaction(**unfinished_compaction);
  return {};
}

// Reads under way fail. Watchers read the events that they have missed from the new history.
Status Replica::restore_snapshot(const Restored& restored) {
  ENSURE(to_apply_.empty());
  const Revision before = store().revision();
  if (Status loaded_state = restore_state(restored); !loaded_state) return loaded_state;
  if (store().revision() < before) {
    halt("the leader's snapshot ends at revision " + std::to_string(store().revision().value()) +
         ", but this member had revision " + std::to_string(before.value()) +
         ": their histories differed. This member now holds the leader's data. Start it again to "
         "keep that data, or stop all members and restore all from the same snapshot");
    return {};
  }
  watches_.on_restored(store().revision());
  applied_ = restored.applied;
  ports_.peers.set_members(members());
  step(raft::Applied{applied_});
  reads_.applied(applied_);
  return {};
}

void Replica::start(std::function<void()> ready) {
  thread_checker_.check();
  watches_.on_restored(store().revision());
  publication_.start([this, ready = std::move(ready)] {
    history_check_.start([this, ready] {
      is_serving_ = true;
      ready();
    });
  });
  ports_.peers.set_members(members());
  step(raft::Tick{});  // applies the committed entries now, not at the next tick
}

// A sole voter need not wait for an election timeout. But it must first apply all committed
// entries, because one of them may be a conf change.
void Replica::campaign_alone() {
  if (!publication_.is_under_way()) return;
  if (node_.leader() != MemberId{} || node_.role() != raft::Role::follower) return;
  const auto& conf = node_.conf_state();
  const bool is_alone = conf.voters.size() == 1 && conf.voters[0] == config_.id;
  if (is_alone && applied_ >= node_.commit_index()) step(raft::Campaign{});
}

void Replica::tick() {
  thread_checker_.check();
  if (is_halted_) return;
  ticks_.pass_one();
  start_guard_.tick();
  if (!start_guard_.must_wait()) step(raft::Tick{});
  lag_.tick();
  expire_proposals();
  pending_.expire(ticks_.now(), timed_out());
  changes_.tick();
  reads_.tick(timed_out());
  reader_.tick();
  leases_.tick();
  v2_expiry_.tick();
  corruption_checker_.tick();
}

bool Replica::is_at_rest() const {
  return node_.role() == raft::Role::leader && members().size() == 1 && pending_.size() == 0 &&
         !machine_.has_changes() && machine_.leases().lease_table().size() == 0 &&
         !machine_.v2_store().next_expiry();
}

void Replica::receive(raft::Message message) {
  thread_checker_.check();
  if (is_halted_) return;
  if (message.type == raft::MessageType::propose) return take_forwarded(std::move(message));
  // The leader sends these entries again, as it does after a lost message.
  const bool has_entries = message.type == raft::MessageType::append && !message.entries.empty();
  if (has_entries && is_backend_behind()) return;
  const raft::Event event{raft::Received{std::move(message)}};
  step(event);
  elections_.heard(std::get<raft::Received>(event).message);
}

// True if more entries would only pile up in memory. Each of these amounts shrinks without new
// entries, so a member that refuses entries cannot wait for ever.
bool Replica::is_backend_behind() const {
  const std::size_t most = config_.unflushed_bytes_max;
  const bool cannot_apply = node_.commit_index() > applied_ && node_.log_bytes() > 2 * most;
  return cannot_apply || flusher_.unflushed_bytes() > most || flusher_.unwritten_log_bytes() > most;
}

void Replica::flush() {
  thread_checker_.check();
  if (is_stopped_ || is_halted_) return;
  campaign_alone();
  propose_held();
  transfers_.end_turn();
  leases_.end_turn();
  if (batching_.is_due()) propose_batch();
  ask_read_index();
  publication_.end_turn();
  history_check_.end_turn();
  tell_watchers();
  if (!installer_.is_busy()) flusher_.end_turn();
  if (to_apply_.empty()) installer_.end_turn();
  // The callbacks above may have proposed more. Start another turn for those proposals.
  if (proposals_.size() > 0 && may_propose() && batching_.is_due()) later([] {});
}

void Replica::backend_advanced(const BackendWritten& written) {
  thread_checker_.check();
  if (!installer_.is_busy()) flusher_.advanced(written);
}

void Replica::stop() {
  thread_checker_.check();
  is_stopped_ = true;
  if (in_progress_ && in_progress_->pending.done) {
    std::exchange(in_progress_->pending.done, nullptr)(in_progress_->pending.command, stopped());
  }
  static_cast<void>(proposals_.take_all());
  pending_.fail_all(stopped());
  installer_.stop();
  changes_.stop(stopped());
  transfers_.stop(stopped());
  reads_.stop(stopped());
  leases_.stop(stopped());  // after reads_.stop(), which queues renewals again
}

void Replica::halt(std::string sentence) {
  if (!std::exchange(is_halted_, true)) ports_.tasks.halt(sentence);
}

// ---- Consensus

void Replica::ask_read_index() {
  if (reads_.is_idle() || node_.leader() == MemberId{}) return;
  if (auto question = reads_.next_question(ids_.next()))
    step(raft::ReadAsked{std::move(*question)});
}

void Replica::carry_out(raft::Actions actions) {
  if (actions.conflict) halt(sentence_about(*actions.conflict));
  if (actions.persist) persist(std::move(*actions.persist));
  if (!actions.send.empty()) ports_.peers.send(std::move(actions.send));
  if (actions.soft_state) leader_changed(*actions.soft_state);
  for (const auto& ready : actions.reads) reads_.confirmed(ready.context, ready.index);
  for (auto& entry : actions.apply) to_apply_.push_back(std::move(entry));
  apply_committed();
}

void Replica::persist(raft::Persist batch) {
  Callback<void()> durable = [this, id = batch.id] {
    // In a cluster no batch waits for this disk: the other members can write it meanwhile.
    batching_.write_ended(members().size() == 1 ? pending_.size() : 0);
    step(raft::Persisted{id});
  };
  if (batch.snapshot) {
    // The snapshot includes the entries that still wait here. Raft already has the snapshot's
    // members, so a change of the members among those entries would be judged wrongly.
    to_apply_.resize(in_progress_ ? 1 : 0);
    durable = [this, snapshot = *batch.snapshot, durable = std::move(durable)]() mutable {
      installer_.add(snapshot);
      durable();
    };
  }
  batching_.write_began();
  ports_.log.append(std::move(batch), std::move(durable));
}

void Replica::leader_changed(const raft::SoftState& state) {
  elections_.changed();
  if (state.role != raft::Role::leader) leases_.leadership_lost();
  if (state.leader == MemberId{}) return;
  ++machine_.counters().leader_changes;
  machine_.counters().leader_since = clock_.wall().time_since_epoch();
  reads_.leader_changed();
}

Position Replica::position() const {
  const Term leads = node_.role() == raft::Role::leader ? node_.term() : Term{};
  return {applied_,
          store().revision(),
          store().compacted(),
          node_.first_index() == Index{1},
          is_serving_,
          leads,
          node_.last_index()};
}

RaftStatus Replica::raft_status() const {
  return {node_.leader(), node_.hard_state().vote, node_.term(), node_.commit_index(), applied_,
          node_.role()};
}

}  // namespace quorate::replica
