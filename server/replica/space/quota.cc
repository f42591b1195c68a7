#include "server/replica/space/quota.h"

#include <algorithm>
#include <utility>

#include "common/page_fill.h"
#include "common/repack_rule.h"
#include "server/replica/apply/space.h"
#include "server/replica/base/errors.h"
#include "server/replica/core/proposer.h"

namespace quorate::replica {

std::int64_t Quota::disk_bytes_for(std::int64_t cost) const {
  return std::max(cost * std::int64_t{kCopiesOnDisk}, core_.config.space.put_bytes_min);
}

void Quota::begin_disk_measurement() {
  ++disk_measurements_;
  wants_disk_measured_ = false;
}

// The backend has yet to take its space for the changes that it lacks.
void Quota::set_disk(const DiskReading& reading) {
  disk_ = reading;
  if (std::cmp_less(disk_.put_bytes, core_.config.space.put_bytes_min)) disk_.put_bytes = 0;
  disk_space_ =
      disk_.put_bytes - std::min<std::uint64_t>(disk_.put_bytes, flusher_.unflushed_bytes());
  const auto is_refused = [&](const Waiting& each) {
    const Action action = judge(each, Moment::disk_measured);
    if (action == Action::wait_for_measurement) wants_disk_measured_ = true;
    return action == Action::no_disk;
  };
  for (auto& [command, done] : take_waiting(is_refused)) done(command, kNoDiskSpace());
}

bool Quota::can_make_disk_space(std::int64_t cost) const {
  if (!compacts_by_size() || !disk_.backend_bytes) return false;
  const std::int64_t used = flusher_.size().used_bytes;
  const StoreUse now{.disk = {used + *disk_.backend_bytes, used, disk_bytes_for(cost)},
                     .file_system_bytes = disk_.file_system_bytes,
                     .thresholds = core_.config.space};
  return now.can_make_disk_space(decision_.is_history_spent);
}

// The backend writes a delete's tombstones in one transaction, which needs their size twice and a
// margin. If they did not fit, no later compaction could ever reach the backend.
Status Quota::check_deletes(const Request& request) const {
  const std::int64_t taken =
      flusher_.size().used_bytes + static_cast<std::int64_t>(core_.state.store().unflushed_bytes());
  const std::int64_t bytes_max =
      std::max(core_.config.space.small_delete_bytes, (disk_.capacity_bytes - taken) / 5 * 2);
  if (taken <= bytes_max) return {};  // no tombstone is larger than the row that it deletes
  if (tombstone_bytes(request, core_.state.store().index(), bytes_max) <= bytes_max) return {};
  return Error{Code::resource_exhausted,
               "etcdserver: no space on the disk of the data directory for so large a delete: "
               "delete fewer keys at a time, and compact after each delete"};
}

bool Quota::exceeds_disk(std::int64_t cost) const {
  return std::cmp_less(disk_.put_bytes / kCopiesOnDisk, cost);
}

// Unlike exceeds_disk(), this counts what the writes since the measurement have taken.
bool Quota::has_disk_space_for(std::int64_t cost) const {
  return std::cmp_greater_equal(disk_space_ / kCopiesOnDisk, cost);
}

void Quota::take_disk_space(std::int64_t cost) {
  disk_space_ -= std::min(disk_space_, static_cast<std::uint64_t>(cost) * kCopiesOnDisk);
}

bool Quota::is_below_quota(std::int64_t bytes, std::uint64_t cost) const {
  const std::int64_t quota = core_.config.quota_bytes;
  return quota < 0 || std::cmp_less(cost, quota - bytes);
}

// The backend repacks these gaps at the latest when it reaches the quota. A large repack takes
// longer than a request may wait, and a snapshot can delay it, so writes count on it in advance.
// Smaller gaps count as data. That is how a full store gets NOSPACE instead of endless repacks.
//
// A compaction of scattered rows frees no pages, and its gaps are measured only at its end. Until
// then, each deleted row counts as free, so that a waiting put need not wait for all of them.
std::int64_t Quota::excused_gap_bytes() const {
  const BackendSize size = flusher_.size();
  if (flusher_.is_compacting())
    return std::max<std::int64_t>(size.gap_bytes + size.new_gap_bytes, 0);
  return is_repack_worthwhile(size.used_bytes, size.gap_bytes) ? size.gap_bytes : 0;
}

// The quota limits the used part of the backend's file, not its length as in etcd. Free pages take
// new rows before the file grows, and return to the file system in the background. Unflushed rows
// count too, or a burst of writes would pass before the file has grown.
//
// The pages of an empty backend and the v2 events never count, because no client can delete them.
std::int64_t Quota::charged_bytes() const {
  const BackendSize size = flusher_.size();
  const std::int64_t v3 = size.used_bytes - size.fixed_bytes - size.event_bytes - size.node_bytes;
  return std::max<std::int64_t>(v3 - excused_gap_bytes(), 0) + flusher_.v2_node_bytes() +
         static_cast<std::int64_t>(core_.state.store().unflushed_bytes());
}

// The v2 nodes do not count while authentication is on, because their writers need no v3 login.
std::int64_t Quota::v3_bytes() const {
  return charged_bytes() - (core_.state.access().is_on() ? flusher_.v2_node_bytes() : 0);
}

bool Quota::has_space_for(std::uint64_t cost) const {
  return cost == 0 || is_below_quota(v3_bytes(), cost);
}

// Compaction by size lets v3's history grow up to the quota, and that must not fail a v2 write
// either. So the write is then checked as one of v3, and the v2 nodes have a limit of their own.
Result<Quota::Admitted> Quota::admit(const v2store::Command& request) {
  const std::uint64_t cost = space_cost(request);
  if (cost == 0) return Admitted::at_once;
  const auto grows = [&] { return !fits_in_place(request, core_.state.v2_store().tree()); };
  if (!leaves_disk_to_v3(cost) && grows()) return kNoDiskSpace();
  const std::int64_t nodes = flusher_.v2_node_bytes();
  const std::int64_t bytes = compacts_by_size() ? std::max(v3_bytes(), nodes) : charged_bytes();
  const bool fits_disk = has_disk_space_for(static_cast<std::int64_t>(cost));
  if (fits_disk && is_below_quota(bytes, cost)) {
    take_disk_space(static_cast<std::int64_t>(cost));
    return Admitted::at_once;
  }
  if (!grows()) return Admitted::at_once;
  if (compacts_by_size() && is_below_quota(nodes, cost) && judge_arrival(cost) == Action::wait) {
    return Admitted::after_waiting;
  }
  return fits_disk ? etcd_error::kNoSpace() : kNoDiskSpace();
}

// The disk may be smaller than the quota. While authentication is on, the v2 store may grow only as
// long as it leaves as much space free as it uses.
bool Quota::leaves_disk_to_v3(std::uint64_t cost) const {
  if (!core_.state.access().is_on()) return true;
  const BackendSize size = flusher_.size();
  const auto taken = static_cast<std::uint64_t>(size.node_bytes + size.event_bytes);
  return taken + cost * kCopiesOnDisk < disk_space_;
}

Result<Quota::Admitted> Quota::admit(const Request& request, std::uint64_t cost) {
  if (Status fits = check_deletes(request); !fits) return fits.error();
  if (cost == 0) return Admitted::at_once;
  const Action action = judge_arrival(cost);
  if (action == Action::no_disk) return kNoDiskSpace();
  if (action == Action::no_quota) return Admitted::never;
  if (action != Action::go) return Admitted::after_waiting;
  // Applying refuses the other puts during an alarm, but not those in nested transactions.
  if (has_alarm() && !needs_space(request)) return etcd_error::kNoSpace();
  take_disk_space(static_cast<std::int64_t>(cost));
  return Admitted::at_once;
}

bool Quota::has_alarm() const {
  return core_.state.alarms().is_raised(etcdserverpb::NOSPACE);
}

bool Quota::has_own_alarm() const {
  return core_.state.alarms().has({etcdserverpb::NOSPACE, core_.config.id});
}

bool Quota::is_learner() const {
  const membership::Member* const self = core_.state.members().find(core_.config.id);
  return self != nullptr && self->is_learner;
}

// A store that is a quarter over this member's quota has grown under a larger one. Tombstones do
// not count, because no quota refuses a delete. Their share is unknown while the backend lacks
// some, or still has those that a compaction has taken from the index. So the result changes only
// if it would be the same with and without those rows.
void Quota::end_turn() {
  const mvcc::Store& store = core_.state.store();
  const auto [count, key_bytes] = store.index().tombstones();
  std::int64_t bytes = v3_bytes();
  if (count > 0) {
    const auto each = PageFill::bytes_per_row(static_cast<std::uint64_t>(key_bytes / count));
    bytes -= count * static_cast<std::int64_t>(each);
  }
  if (!is_far_over_quota_) {
    if (flusher_.is_compacting()) return;
    bytes -= static_cast<std::int64_t>(store.unflushed_bytes());
  }
  is_far_over_quota_ = !is_below_quota(bytes / 5 * 4, 0);
}

// Nobody has agreed to lose history for a learner's limits, for a forgotten --quota-backend-bytes,
// or during a migration that may be rolled back. An etcd publishes no command level.
bool Quota::compacts_by_size() const {
  if (!core_.config.compacts_by_size) return false;
  if (!core_.config.is_compaction_default) return true;
  const membership::Members& members = core_.state.members();
  const membership::Member* const self = members.find(core_.config.id);
  return self != nullptr && !self->is_learner && members.without_level().empty() &&
         !is_far_over_quota_;
}

// Writes in flight do not count against the quota, but they must not carry the store a quarter over
// it, where the default stops compacting. So each member may risk an eighth of that distance.
bool Quota::is_burst(std::size_t flying_bytes) const {
  const std::int64_t quota = core_.config.quota_bytes;
  if (quota < 0 || std::cmp_less(flying_bytes, quota / 32)) return false;
  return core_.config.is_compaction_default && compacts_by_size() &&
         std::cmp_greater(flying_bytes, (quota - v3_bytes()) / 8 + quota / 32);
}

void Quota::tick() {
  if (is_learner() && !has_space_for(1)) warn_as_learner();
}

void Quota::warn_as_learner() {
  constexpr std::uint64_t kElectionTimeoutsBetween = 60;
  const std::uint64_t now = core_.ticks.now();
  if (now < next_warning_tick_) return;
  next_warning_tick_ = now + kElectionTimeoutsBetween * core_.config.raft.election_ticks;
  core_.log.warn(
      "this learner has reached its quota, and refuses the writes of its own clients; give it the "
      "same --quota-backend-bytes as the voters",
      {{"quota-backend-bytes", core_.config.quota_bytes}, {"used-bytes", v3_bytes()}});
}

// Raises the alarm before refusing, so that clients see why.
void Quota::refuse(Request refused, CommandDone done) {
  const MemberId self = core_.config.id;
  // A PutView points into the caller's bytes, which may be gone by the time of the response.
  if (auto* put = std::get_if<PutView>(&refused)) *put = {};
  Command command{{}, std::move(refused), {}};
  if (is_learner()) {
    warn_as_learner();
    return done(command, etcd_error::kNoSpace());
  }
  // During another member's alarm, no write waits for its compaction. So this one may lack space
  // only because of history, and a second alarm could outlast the first.
  if (has_own_alarm() || (has_alarm() && compacts_by_size())) {
    return done(command, etcd_error::kNoSpace());
  }
  refused_.push_back({std::move(command), std::move(done)});
  if (refused_.size() > 1) return;  // the alarm is on its way
  etcdserverpb::AlarmRequest request;
  request.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
  request.set_memberid(self.value());
  request.set_alarm(etcdserverpb::NOSPACE);
  core_.proposer.propose_own({}, std::move(request),
                             [this](const Command&, const Result<Applied>&) {
                               // If raising the alarm failed, the next request over the quota
                               // tries again.
                               for (auto& each : std::exchange(refused_, {}))
                                 each.done(each.command, etcd_error::kNoSpace());
                             });
}

// ---- Writes that wait

// The first case that applies decides. `flying_bytes` are those of the writes in flight.
Quota::Action Quota::judge(const Write& write, Moment moment, std::size_t flying_bytes) const {
  const bool is_new = moment == Moment::arrival;
  const bool fits_quota = has_space_for(static_cast<std::uint64_t>(write.cost));
  // The write may borrow from the reserve what the passing writes have taken from it. Otherwise a
  // trickle of them would keep it waiting for ever on a disk that has just enough space. No space
  // is left after such a loan, so each measurement allows only one.
  const bool fits_disk = has_disk_space_for(write.cost - write.passed_bytes);

  // During an alarm, no write waits. Nor does one that would cost the whole cluster its history for
  // a learner's smaller quota.
  const bool is_too_small = !fits_quota && is_learner() && is_far_over_quota_ && compacts_by_size();
  if (is_new && (has_alarm() || is_too_small)) {
    if (!fits_disk) return Action::no_disk;
    return fits_quota ? Action::go : Action::no_quota;
  }
  // The write would not fit even without any history.
  if (moment == Moment::history_measured && write.cost >= decision_.capacity_bytes) {
    return Action::no_quota;
  }
  if (exceeds_disk(write.cost)) {
    // Space may have been freed since the last measurement began.
    if (write.arrival == disk_measurements_) return Action::wait_for_measurement;
    // Neither a compaction nor the vacuum will free enough.
    if (moment == Moment::disk_measured && !can_make_disk_space(write.cost)) return Action::no_disk;
    return Action::wait;
  }
  // Writes keep their order. release() decides in the same turn whether this one may pass.
  if (is_new && is_awaited()) return Action::wait;
  // Only an operator can make space.
  if (!fits_quota && !compacts_by_size()) return Action::no_quota;
  // The waiting write causes a compaction, or the measurement that refuses it.
  if (!fits_quota && !write.is_admitted) return Action::wait;
  // Earlier writes have taken the disk's space until its next measurement.
  if (!fits_disk) return Action::wait;
  // The writes in flight must end first.
  if (is_burst(flying_bytes)) return Action::wait;
  return Action::go;
}

Quota::Action Quota::judge_arrival(std::uint64_t cost) const {
  return judge({static_cast<std::int64_t>(cost), disk_measurements_}, Moment::arrival,
               core_.proposer.pending_bytes());
}

bool Quota::is_pressing() const {
  if (!flusher_.is_compacting() || !compacts_by_size()) return false;
  const StoreUse now = use();
  return std::ranges::any_of(kAllLimits, [&](Limit limit) { return now.is_pressing(limit); });
}

void Quota::hold(OwnProposal proposal, std::uint64_t cost) {
  waiting_.push_back({{static_cast<std::int64_t>(cost), disk_measurements_}, std::move(proposal)});
  if (exceeds_disk(waiting_.back().cost)) wants_disk_measured_ = true;
}

std::vector<OwnProposal> Quota::release(Deadline now) {
  if (has_alarm()) refuse_waiting([](const Waiting&) { return true; });
  std::vector<OwnProposal> released;
  std::size_t flying_bytes = core_.proposer.pending_bytes();
  for (const Waiting& each : waiting_) {
    flying_bytes -= std::min(flying_bytes, each.proposal.proposal.data.size());
  }
  while (is_awaited()) {
    if (auto passing = take_passing()) {
      released.push_back(*std::move(passing));
      continue;
    }
    Waiting& first = waiting_.front();
    const Action action = judge(first, Moment::first_in_queue, flying_bytes);
    if (action == Action::no_quota) {
      refuse_waiting([cost = first.cost](const Waiting& each) { return each.cost >= cost; });
      break;
    }
    if (action == Action::go) {
      take_disk_space(first.cost);
      flying_bytes += first.proposal.proposal.data.size();
    } else if (!first.proposal.deadline.has_come(now)) {
      break;
    }
    released.push_back(std::move(first.proposal));
    waiting_.pop_front();
  }
  return released;
}

// Removes and returns the oldest small write, if it fits, and may pass the first write.
std::optional<OwnProposal> Quota::take_passing() {
  const SpaceThresholds& limits = core_.config.space;
  Waiting& first = waiting_.front();
  if (first.cost < limits.small_write_bytes) return std::nullopt;
  if (!has_space_for(static_cast<std::uint64_t>(first.cost))) return std::nullopt;
  const auto small = std::ranges::find_if(
      waiting_, [&](const Waiting& each) { return each.cost < limits.small_write_bytes; });
  if (small == waiting_.end()) return std::nullopt;
  if (first.passed_bytes + small->cost > limits.passing_bytes_max) return std::nullopt;
  if (!has_disk_space_for(small->cost)) return std::nullopt;
  take_disk_space(small->cost);
  first.passed_bytes += small->cost;
  OwnProposal passing = std::move(small->proposal);
  waiting_.erase(small);
  return passing;
}

bool Quota::withdraw(RequestId id) {
  return std::erase_if(waiting_, [id](const Waiting& each) { return each.proposal.id == id; }) > 0;
}

// The callers respond only afterwards, because a callback may propose again.
std::vector<PendingCommands::Entry> Quota::take_waiting(
    FunctionRef<bool(const Waiting&)> is_taken) {
  std::vector<PendingCommands::Entry> taken;
  std::erase_if(waiting_, [&](const Waiting& each) {
    if (!is_taken(each)) return false;
    auto entry = core_.proposer.take_pending(each.proposal.proposal.data);
    if (entry) taken.push_back(*std::move(entry));
    return true;
  });
  return taken;
}

void Quota::refuse_waiting(FunctionRef<bool(const Waiting&)> is_refused) {
  for (auto& [command, done] : take_waiting(is_refused)) {
    if (std::holds_alternative<V2CommandPtr>(command.request)) {
      done(command, etcd_error::kNoSpace());
    } else {
      refuse(std::move(command.request), std::move(done));
    }
  }
}

// ---- Compaction by size

void Quota::set_decision(const SizeDecision& decision, const StoreUse& measured) {
  decision_ = decision;
  if (decision.compact_at && core_.config.is_compaction_default) {
    default_compaction_ = *decision.compact_at;
  }
  if (decision.is_history_spent && is_awaited()) wants_disk_measured_ = true;
  // A write that came later may follow a delete that the measurement lacks.
  if (measured.quota.wanted_bytes == 0 || use().quota.wanted_bytes == 0) return;
  refuse_waiting([this](const Waiting& each) {
    return judge(each, Moment::history_measured) == Action::no_quota;
  });
  if (decision.admits_one && is_awaited()) waiting_.front().is_admitted = true;
}

void Quota::expire_decision(const StoreUse& use) {
  if (!use.is_nearly_full(Limit::quota)) decision_.live_bytes.reset();
  if (!use.is_nearly_full(Limit::disk)) decision_.is_history_spent = false;
}

std::int64_t Quota::lasting_bytes() const {
  if (!compacts_by_size() || !decision_.live_bytes) return v3_bytes();
  return std::min(v3_bytes(), *decision_.live_bytes);
}

StoreUse Quota::use() const {
  const StateMachine& state = core_.state;
  const BackendSize size = flusher_.size();
  const v2store::Tree& v2 = state.v2_store().tree();
  const std::size_t memory = state.store().index().memory_bytes() +
                             state.times().memory_bytes_from(state.store().compacted()) +
                             v2.bytes() + v2.size() * sizeof(v2store::Node);
  StoreUse use{.memory = {core_.config.index_bytes_max, static_cast<std::int64_t>(memory)},
               .disk = {disk_.limit_bytes, size.used_bytes},
               .gap_bytes = std::max<std::int64_t>(size.gap_bytes - excused_gap_bytes(), 0),
               .file_system_bytes = disk_.file_system_bytes,
               .thresholds = core_.config.space};
  if (core_.config.quota_bytes >= 0) use.quota = {core_.config.quota_bytes, v3_bytes()};
  if (!is_awaited()) return use;
  const Waiting& first = waiting_.front();
  if (!first.is_admitted && first.cost >= use.quota.free_bytes()) {
    use.quota.wanted_bytes = first.cost;
  }
  if (exceeds_disk(first.cost)) use.disk.wanted_bytes = disk_bytes_for(first.cost);
  return use;
}

}  // namespace quorate::replica
