#include "server/replica/replica.h"

#include <utility>

#include "common/ensure.h"
#include "server/replica/change_id.h"
#include "server/replica/errors.h"
#include "server/replica/space.h"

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

RequestId request_id(const raft::Proposal& proposal) {
  const auto data = proposal.data.view();
  return proposal.type == raft::EntryType::normal ? command_id(data) : change_id(data);
}

}  // namespace

Replica::Replica(Config config, Ports ports, raft::Restored restored, Rng rng, const Clock& clock,
                 Log log)
    : config_{std::move(config)},
      ports_{ports},
      clock_{clock},
      log_{std::move(log)},
      machine_{
          Machine::Options{
              .memory = {config_.cache_bytes_max, config_.current_bytes_max},
              .lease_ttl_min = config_.lease_ttl_min,
              .lease_checkpoint_interval = config_.lease_checkpoint_interval,
              .learners_max = config_.learners_max,
              .compacted = [this](Revision at, Revision before) { feeder_.compact(at, before); },
              .hash_password = std::move(ports_.hash_password)},
          ports_.tokens, clock_, log_},
      rng_{rng},
      node_{config_.raft, rng, restored},
      ids_{config_.id, clock_.wall()},
      ticks_{config_.request_timeout_ticks},
      core_{config_, clock_, log_, ticks_, ids_, machine_, *this},
      reads_{config_.read_retry_ticks, config_.request_timeout_ticks},
      reader_{table(), ports_, pins_, config_.looked_up_min},
      compaction_hashes_{table(),
                         [this](HistoryTaker& taker) { return make_history_read({}, taker); }},
      sums_{table(), compaction_hashes_,
            [this](HistoryTaker& taker) { return make_history_read({}, taker); }},
      watch_history_{reader_.context(0), reader_.rows(), [this] { return node_.term(); }},
      watches_{watch_config(config_), watch_history_, clock_, rng_.fork(), table().revision()},
      feeder_{core_, ports_, pins_, compaction_hashes_},
      quota_{core_, feeder_},
      leases_{core_, ports_.peers},
      keyspace_expiry_{core_},
      changes_{core_, ports_.peers},
      transfers_{core_},
      publication_{core_},
      comparison_{core_, compaction_hashes_, sums_, ports_.peers},
      applied_{restored.applied} {
  machine_.batch().applied = applied_;
}

// ---- The owner's side

Status Replica::adopt(const Restored& restored) {
  home_.check();
  ENSURE(restored.applied >= applied_);
  ENSURE(!in_progress_);
  ENSURE(!feeder_.is_compacting());
  const auto unfinished_compaction = machine_.adopt(restored);
  if (!unfinished_compaction) return unfinished_compaction.error();
  feeder_.set_size(restored.size);
  pins_.make_void();
  watches_.on_restored(table().revision());
  if (*unfinished_compaction) feeder_.resume_compaction(**unfinished_compaction);
  while (!to_apply_.empty() && to_apply_.front().index <= restored.applied) to_apply_.pop_front();
  if (restored.applied == applied_) return {};  // a start
  applied_ = restored.applied;
  ports_.peers.set_members(members());
  step(raft::Applied{applied_});
  reads_.applied(applied_);
  return {};
}

bool Replica::may_adopt() const {
  return !in_progress_ && to_apply_.empty() && !feeder_.is_compacting();
}

void Replica::start(std::function<void()> ready) {
  home_.check();
  publication_.start(std::move(ready));
  ports_.peers.set_members(members());
  step(raft::Tick{});  // what the log holds as committed is applied now, not with the next tick
}

// Who is the only voter need not wait for an election timeout. Before everything known as committed
// is applied a conf change may be among it, and nobody may stand.
void Replica::campaign_alone() {
  if (!publication_.is_under_way()) return;
  if (node_.leader() != MemberId{} || node_.role() != raft::Role::follower) return;
  const auto& conf = node_.conf_state();
  const bool is_alone = conf.voters.size() == 1 && conf.voters[0] == config_.id;
  if (is_alone && applied_ >= node_.commit_index()) step(raft::Campaign{});
}

void Replica::tick() {
  home_.check();
  ticks_.pass_one();
  step(raft::Tick{});
  lag_.tick();
  pending_.expire(ticks_.now(), timed_out());
  changes_.tick();
  reads_.tick(timed_out());
  reader_.tick();
  leases_.tick();
  keyspace_expiry_.tick();
  comparison_.tick();
}

bool Replica::is_at_rest() const {
  return node_.role() == raft::Role::leader && members().size() == 1 && pending_.size() == 0 &&
         !machine_.has_changes() && machine_.leases().book().size() == 0 &&
         !machine_.keyspace().next_expiry();
}

void Replica::receive(raft::Message message) {
  home_.check();
  const raft::Event event{raft::Received{std::move(message)}};
  step(event);
  elections_.heard(std::get<raft::Received>(event).message);
}

void Replica::flush() {
  home_.check();
  if (is_stopped_) return;
  campaign_alone();
  transfers_.end_turn();
  leases_.end_turn();
  if (batching_.is_due()) propose_batch();
  ask_read_index();
  publication_.end_turn();
  tell_watchers();
  feeder_.end_turn();
  // Whoever was answered above may have asked for more: that gets a turn of its own, now.
  if (!proposals_.empty() && may_propose() && batching_.is_due()) later([] {});
}

void Replica::table_advanced(const TableWritten& written) {
  home_.check();
  feeder_.advanced(written);
}

void Replica::stop() {
  home_.check();
  is_stopped_ = true;
  if (in_progress_ && in_progress_->pending.done) {
    std::exchange(in_progress_->pending.done, nullptr)(in_progress_->pending.command, stopped());
  }
  pending_.fail_all(stopped());
  changes_.stop(stopped());
  transfers_.stop(stopped());
  reads_.stop(stopped());
  leases_.stop(stopped());  // after the reads: renewals wait for those
}

// ---- Proposals

void Replica::propose(auth::Identity who, Request request, std::string_view wire,
                      CommandDone done) {
  home_.check();
  CommandHeader header{ids_.next(), std::move(who)};
  const std::uint64_t cost = space_cost(request);
  Status admitted = is_stopped_ ? Status{stopped()} : admit_stranger(header.who, request);
  if (admitted && !quota_.take_disk_room(cost)) admitted = no_disk_room();
  if (admitted && !quota_.has_space_for(cost)) {
    return quota_.refuse(std::move(request), std::move(done));
  }
  const std::size_t entry_bytes = encoded_size(header, request, wire.size());
  if (admitted && entry_bytes > config_.request_bytes_max) admitted = too_large();
  if (admitted) admitted = has_room();
  if (admitted && quota_.is_held_back(request)) admitted = no_space();
  if (!admitted) return done(Command{std::move(header), std::move(request), {}}, admitted.error());
  Command command = make_command(std::move(header), std::move(request), wire);
  proposals_.push_back({raft::EntryType::normal, command.data});
  proposed_bytes_ += proposals_.back().data.size();
  pending_.add(std::move(command), std::move(done), ticks_.deadline());
  employ_log();
}

void Replica::propose(keyspace::Command request, KeyspaceDone done) {
  home_.check();
  const std::uint64_t cost = space_cost(request);
  const auto grows = [&] { return !fits_in_place(request, machine_.keyspace().tree()); };
  Status admitted = is_stopped_ ? Status{stopped()} : has_room();
  if (admitted && !quota_.take_disk_room(cost) && grows()) admitted = no_disk_room();
  if (admitted && !quota_.has_space_for(cost) && grows()) admitted = no_space();
  if (!admitted) return done(admitted.error());
  request.id = ids_.next();
  if (request.operation != keyspace::Operation::expire) request.time = clock_.wall();
  Command command = make_command(std::move(request));
  proposals_.push_back({raft::EntryType::normal, command.data});
  proposed_bytes_ += command.data.size();
  pending_.add(
      std::move(command),
      [done = std::move(done)](const Command& /*command*/, Result<Applied> result) mutable {
        if (!result) return done(result.error());
        done(std::get<KeyspaceOutcome>(std::move(result->outcome)));
      },
      ticks_.deadline());
  employ_log();
}

void Replica::publish(keyspace::Command node, CommandDone done) {
  node.id = ids_.next();
  Command command = make_command(std::move(node));
  proposals_.push_back({raft::EntryType::normal, command.data});
  pending_.add(std::move(command), std::move(done), ticks_.deadline());
}

void Replica::propose_change(std::string change) {
  proposals_.push_back({raft::EntryType::conf_change, SharedBytes{change}});
}

// Would be refused when it is applied; strangers shall not fill the log until then.
Status Replica::admit_stranger(const auth::Identity& who, const Request& request) const {
  return who.is_nobody() ? access().permits(who, request) : Status{};
}

Status Replica::has_room() const {
  const auto backlog = node_.commit_index().value() - applied_.value();
  const auto unwritten = proposed_bytes_ + feeder_.unflushed_bytes();
  // Beside what is kept for followers, the log holds entries that wait for their disk.
  const bool is_stuck = node_.log_bytes() > 2 * config_.unflushed_bytes_max;
  if (is_stuck || backlog > config_.apply_backlog_max || unwritten > config_.unflushed_bytes_max) {
    return too_many_requests();
  }
  return {};
}

// Without a leader proposals wait for one; their callers time out on their own. While the table's
// file is far behind they wait too, so that clients which wait for their answers are slowed down
// rather than refused.
bool Replica::may_propose() const {
  const auto enough = config_.unflushed_bytes_max / 4 * 3;
  return node_.leader() != MemberId{} && feeder_.unflushed_bytes() <= enough;
}

// The disk writes these while the turn reads more requests.
void Replica::employ_log() {
  if (batching_.is_full(proposals_.size())) propose_batch();
}

void Replica::propose_batch() {
  if (proposals_.empty() || !may_propose()) return;
  std::vector<raft::Proposal> batch;
  batch.swap(proposals_);
  proposed_bytes_ = 0;
  std::vector<RequestId> ids;
  if (node_.role() != raft::Role::leader || node_.transferring_to() != MemberId{}) {
    for (const auto& proposal : batch) ids.push_back(request_id(proposal));
  }
  raft::Actions actions = node_.propose(std::move(batch));
  const bool is_dropped = actions.proposals_dropped;
  carry_out(std::move(actions));
  if (is_dropped) answer_dropped(ids);
}

void Replica::answer_dropped(const std::vector<RequestId>& proposals) {
  for (const RequestId id : proposals) {
    ++machine_.counters().proposals_failed;
    if (auto entry = pending_.take(id)) entry->done(entry->command, proposal_dropped());
    changes_.answer(id, proposal_dropped());
  }
}

// ---- Consensus

void Replica::ask_read_index() {
  if (reads_.is_idle() || node_.leader() == MemberId{}) return;
  if (auto question = reads_.next_question(ids_.next()))
    step(raft::ReadAsked{std::move(*question)});
}

void Replica::carry_out(raft::Actions actions) {
  if (actions.persist) {
    const raft::PersistId id = actions.persist->id;
    batching_.write_began();
    ports_.log.append(std::move(*actions.persist), [this, id] {
      // In a cluster no batch waits for this disk: the other members can write it meanwhile.
      batching_.write_ended(members().size() == 1 ? pending_.size() : 0);
      step(raft::Persisted{id});
    });
  }
  if (!actions.send.empty()) ports_.peers.send(std::move(actions.send));
  if (actions.soft_state) leader_changed(*actions.soft_state);
  for (const auto& ready : actions.reads) reads_.confirmed(ready.context, ready.index);
  for (auto& entry : actions.apply) to_apply_.push_back(std::move(entry));
  apply_committed();
}

void Replica::leader_changed(const raft::SoftState& state) {
  elections_.changed();
  if (state.role != raft::Role::leader) leases_.lead_lost();
  if (state.leader == MemberId{}) return;
  ++machine_.counters().leader_changes;
  machine_.counters().leader_since = clock_.wall().time_since_epoch();
  reads_.fail_all(leader_changed_error());
}

RaftStatus Replica::raft_status() const {
  return {node_.leader(), node_.hard_state().vote, node_.term(), node_.commit_index(), applied_,
          node_.role()};
}

}  // namespace quorate::replica
