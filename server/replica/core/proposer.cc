#include "server/replica/core/proposer.h"

#include <algorithm>
#include <utility>

#include "common/ensure.h"
#include "common/text/hex.h"
#include "proto/raft.pb.h"
#include "server/replica/apply/space.h"
#include "server/replica/base/entry_time.h"
#include "server/replica/base/errors.h"
#include "server/replica/core/apply_loop.h"
#include "server/replica/core/backend_flusher.h"
#include "server/replica/core/consensus.h"
#include "server/replica/core/space_gate.h"
#include "server/replica/propose/change_refusal.h"
#include "server/replica/propose/dialect.h"
#include "server/replica/propose/member_update.h"
#include "server/replica/propose/pin.h"

namespace quorate::replica {
namespace {

// Of forwarded proposals that wait. The large writes that several followers admit must fit.
constexpr std::size_t kHeldBytesMax = std::size_t{64} << 20;

bool can_decode(const raft::Entry& entry) {
  if (entry.type == raft::EntryType::normal) {
    return entry.data.empty() || decode_command(entry.data).has_value();
  }
  raftpb::ConfChange change;
  return decode_change(entry, change);
}

std::vector<SharedBytes> take_changes(std::vector<raft::Proposal>& proposals) {
  const auto is_change = [](const raft::Proposal& each) {
    return each.type == raft::EntryType::conf_change;
  };
  std::vector<SharedBytes> changes;
  for (const raft::Proposal& each : proposals) {
    if (is_change(each)) changes.push_back(each.data);
  }
  if (!changes.empty()) std::erase_if(proposals, is_change);
  return changes;
}

// So the times in the log come from one clock in each term, whichever member a client has asked.
void replace_times(std::vector<raft::Entry>& forwarded, Clock::Wall now) {
  for (raft::Entry& each : forwarded) {
    if (each.type != raft::EntryType::normal) continue;
    const std::string_view command = without_entry_time(each.data.view());
    if (command.size() < each.data.size()) each.data = with_entry_time(command, now);
  }
}

// Requires: it is a v2 command, which does not point into its data.
Command with_time(Command command, Clock::Wall now) {
  command.data = with_entry_time(command.data.view(), now);
  return command;
}

std::vector<raft::Proposal> for_raft(const std::vector<OwnProposal>& own, const raft::Node& node) {
  std::vector<raft::Proposal> proposals;
  proposals.reserve(own.size());
  for (const OwnProposal& each : own) proposals.push_back(each.proposal);
  // The leader corrects an update again, unless it is an etcd.
  for (raft::Proposal& each : proposals) {
    if (each.type != raft::EntryType::conf_change) continue;
    each.data = with_learner_flag(std::move(each.data), node.conf_state());
  }
  return proposals;
}

bool is_leader_of(Term term, const raft::Node& node) {
  return node.role() == raft::Role::leader && node.term() == term;
}

}  // namespace

Proposer::Proposer(const Core& core, Parts parts)
    : core_{core},
      parts_{parts},
      sent_{[this](RequestId id) { return pending_.contains(id) || parts_.members.is_awaited(id); },
            core.config.read_retry_ticks},
      process_{core.ids.next().value()},
      held_{std::min(core.config.unflushed_bytes_max, kHeldBytesMax)} {}

// ---- Admission

void Proposer::propose(auth::Identity who, Request request, std::string_view wire, CommandDone done,
                       Repeat repeat, Initiator initiator) {
  core_.thread.check();
  const Call call{*this};
  // The shortest TTL depends on this member's flags, so the entry has to carry it.
  std::string raised;
  auto* const grant = std::get_if<etcdserverpb::LeaseGrantRequest>(&request);
  if (grant != nullptr && grant->ttl() < core_.config.lease_ttl_min) {
    grant->set_ttl(core_.config.lease_ttl_min);
    wire = raised = grant->SerializeAsString();
  }
  const auto encoded = encoded_for_etcd(core_.state, request);
  if (encoded) wire = *encoded;
  const bool is_revocation = std::holds_alternative<etcdserverpb::LeaseRevokeRequest>(request);
  if (is_revocation && initiator == Initiator::unstated) initiator = Initiator::client;
  CommandHeader header{call.id(), identity_for_etcd(core_.state, std::move(who), request),
                       initiator};
  admit(std::move(header), std::move(request), wire, std::move(done), repeat);
}

void Proposer::propose(Request request, std::string_view wire, CommandDone done) {
  propose(auth::Identity{}, std::move(request), wire, std::move(done));
}

void Proposer::admit(CommandHeader header, Request request, std::string_view wire, CommandDone done,
                     Repeat repeat) {
  SpaceGate& quota = parts_.quota;
  const std::uint64_t cost = space_cost(request);
  Status admitted = core_.lifecycle.is_stopped() ? Status{etcd_error::kStopped()}
                                                 : check_anonymous(header.who, request);
  bool waits = false;
  if (admitted) {
    const auto space = quota.admit(request, cost);
    if (!space) {
      admitted = space.error();
    } else if (*space == SpaceGate::Admitted::never) {
      return quota.refuse(std::move(request), std::move(done));
    } else {
      waits = *space == SpaceGate::Admitted::after_waiting;
    }
  }
  const std::size_t entry_bytes = encoded_size(header, request, wire.size());
  if (admitted && entry_bytes > core_.config.request_bytes_max)
    admitted = etcd_error::kRequestTooLarge();
  if (admitted) admitted = has_capacity();
  if (!admitted) return done(Command{std::move(header), std::move(request), {}}, admitted.error());
  enqueue(make_command(std::move(header), std::move(request), wire, core_.clock.wall()),
          std::move(done), repeat);
  waits ? quota.hold(queue_.take_last(), cost) : propose_if_full();
}

void Proposer::propose(v2store::Command request, V2Done done) {
  core_.thread.check();
  const Call call{*this};
  request.id = call.id();
  const Status is_open =
      core_.lifecycle.is_stopped() ? Status{etcd_error::kStopped()} : has_capacity();
  if (!is_open) return done(is_open.error());
  const auto admitted = parts_.quota.admit(request);
  if (!admitted) return done(admitted.error());
  const bool waits = *admitted == SpaceGate::Admitted::after_waiting;
  const std::uint64_t cost = waits ? space_cost(request) : 0;
  if (request.operation != v2store::Operation::expire) request.time = core_.clock.wall();
  enqueue(
      with_time(make_v2_command(core_.state, core_.config.id, std::move(request)),
                core_.clock.wall()),
      [done = std::move(done)](const Command& /*command*/, Result<Applied> result) mutable {
        if (!result) return done(result.error());
        done(std::get<V2Outcome>(std::move(result->outcome)));
      },
      Repeat::if_lost);
  waits ? parts_.quota.hold(queue_.take_last(), cost) : propose_if_full();
}

CommandDone Proposer::reported(OwnChangeListener::Cause cause, CommandDone done) {
  if (listener_ == nullptr) return done;
  const auto report = [this, cause](const Command& command, const Result<Applied>& result) {
    if (result) listener_->applied(cause, command.request, *result);
  };
  return [this, report, done = std::move(done)](const Command& command,
                                                Result<Applied> result) mutable {
    report(command, result);
    if (!result) if_applied_later(command.header.id, report);
    done(command, std::move(result));
  };
}

// Applying would refuse such a request anyway. Refusing it now keeps anonymous clients from filling
// the log.
Status Proposer::check_anonymous(const auth::Identity& who, const Request& request) const {
  return who.is_nobody() ? core_.state.access().permits(who, request) : Status{};
}

Status Proposer::has_capacity() const {
  const raft::Node& node = core_.consensus.node();
  const Config& config = core_.config;
  const auto backlog = node.commit_index().value() - parts_.apply_loop.applied().value();
  // Besides the entries kept for followers, the log holds entries that wait to be written.
  // Proposals that wait for the backend or for the leader are only pending.
  const bool is_stuck = node.log_bytes() > 2 * config.unflushed_bytes_max ||
                        pending_.bytes() > config.raft.uncommitted_bytes_max;
  if (is_stuck || backlog > config.apply_backlog_max) return etcd_error::kTooManyRequests();
  return {};
}

// ---- The queue

void Proposer::publish(v2store::Command node, CommandDone done, Repeat repeat) {
  node.id = core_.ids.next();
  enqueue(with_time(make_command(std::move(node)), core_.clock.wall()), std::move(done), repeat);
}

void Proposer::enqueue(Command command, CommandDone done, Repeat repeat) {
  ENSURE(!command.data.empty());  // the apply loop would take it for a leader's first entry
  enqueue(command.header.id, {raft::EntryType::normal, command.data}, repeat);
  pending_.add(std::move(command), std::move(done), core_.ticks.deadline());
}

void Proposer::propose_change(RequestId id, std::string change, Repeat repeat) {
  enqueue(id, {raft::EntryType::conf_change, SharedBytes{change}}, repeat);
}

void Proposer::enqueue(RequestId id, raft::Proposal proposal, Repeat repeat) {
  const Deadline deadline{core_.ticks.deadline(),
                          core_.clock.now() + core_.config.request_timeout()};
  queue_.add({id, deadline, std::move(proposal), repeat, core_.consensus.node().term()});
}

std::optional<PendingCommands::Entry> Proposer::take_pending(const SharedBytes& data) {
  auto entry = pending_.take(data);
  if (!entry) entry = late_.take(data);
  return entry;
}

void Proposer::withdraw(RequestId id) {
  core_.thread.check();
  const RequestId proposal = parts_.members.withdraw(id);
  if (queue_.remove(proposal) || parts_.quota.withdraw(proposal))
    return fail(proposal, withdrawn());
  sent_.withdraw(proposal);
}

// The queue expires first, so that no proposal leaves after its caller was told of a timeout.
void Proposer::tick() {
  expire_queued();
  const std::size_t expired =
      pending_.expire(core_.ticks.now(), etcd_error::kTimedOut(), [this](const Command& command) {
        if (listener_ != nullptr) late_.add(command, core_.consensus.node().term());
      });
  core_.state.counters().proposals_failed += expired;
  resend();
}

void Proposer::expire_queued() {
  const Deadline present = now();
  if (parts_.quota.is_awaited()) queue_.put_back(parts_.quota.release(present));
  held_.drop_expired(present.time);
  for (const RequestId id : queue_.remove_expired(present)) fail(id, etcd_error::kTimedOut());
}

void Proposer::fail(RequestId id, const Error& error) {
  ++core_.state.counters().proposals_failed;
  if (auto entry = pending_.take(id)) entry->done(entry->command, error);
  parts_.members.respond(id, error);
}

void Proposer::stop(const Error& error) {
  static_cast<void>(queue_.take_all());
  sent_.clear();
  late_.clear();
  pending_.fail_all(error);
}

// ---- Batches

// Raft drops proposals while there is no leader, and during a leadership transfer. Those for a
// suspected leader would be lost on the way.
bool Proposer::has_steady_leader() const {
  const raft::Node& node = core_.consensus.node();
  return node.leader() != MemberId{} && !node.suspects_leader() &&
         node.transferring_to() == MemberId{};
}

// While the backend is far behind, proposals wait too. That slows down the clients that wait for
// their responses, and refuses none of them. They also wait until those of earlier terms are
// settled, so that they do not overtake one that has to be proposed again.
//
// A starting member has no clients yet. It must publish itself before it serves even reads, so it
// does not wait for a backend that may be blocked.
bool Proposer::may_propose() const {
  const bool is_backlog_low =
      parts_.flusher.unflushed_bytes() <= core_.config.unflushed_bytes_max / 4 * 3;
  return has_steady_leader() && !sent_.has_any_before(core_.consensus.node().term()) &&
         (is_backlog_low || !core_.lifecycle.is_serving());
}

void Proposer::write_ended() {
  // In a cluster no batch waits for this disk: the other members can write it meanwhile.
  batching_.write_ended(core_.state.members().size() == 1 ? pending_.size() : 0);
}

// Proposes a full batch at once, so that the disk writes it while this turn reads more requests.
void Proposer::propose_if_full() {
  if (batching_.is_full(queue_.size())) propose_batch();
}

bool Proposer::has_due_batch() const {
  return queue_.size() > 0 && batching_.is_due() && may_propose();
}

void Proposer::propose_batch() {
  if (queue_.size() == 0 || !may_propose()) return;
  expire_queued();
  std::vector<OwnProposal> batch = queue_.take_all();
  std::vector<RequestId> outdated;
  std::erase_if(batch, [&, term = core_.consensus.node().term()](const OwnProposal& each) {
    const bool is_outdated = each.repeat == Repeat::never && each.term != term;
    if (is_outdated) outdated.push_back(each.id);
    return is_outdated;
  });
  if (!batch.empty()) send(std::move(batch));
  for (const RequestId id : outdated) fail(id, etcd_error::kLeaderChanged());
}

void Proposer::send(std::vector<OwnProposal> batch) {
  using Route = SentProposals::Route;
  const raft::Node& node = core_.consensus.node();
  Route route = core_.consensus.leader_takes_pins() ? Route::pinned : Route::unpinned;
  if (node.role() == raft::Role::leader) route = Route::own_log;
  std::vector<raft::Proposal> proposals = for_raft(batch, node);
  std::vector<RequestId> ids;
  ids.reserve(batch.size());
  for (const OwnProposal& each : batch) ids.push_back(each.id);
  const std::uint64_t number = sent_.add(node.term(), route, std::move(batch), core_.ticks.now());
  if (route == Route::pinned) return send_pinned(number, std::move(proposals));
  if (route == Route::own_log) {
    if (append(std::move(proposals), {node.id()})) return;
  } else if (core_.consensus.propose(std::move(proposals))) {
    return;
  }
  for (const RequestId id : ids) fail(id, kProposalDropped());
}

// Conf changes wait for the leader's check. Returns false if all proposals were dropped.
// Requires: this member is the leader.
bool Proposer::append(std::vector<raft::Proposal> proposals, const ChangeOrigin& origin) {
  std::vector<SharedBytes> changes = take_changes(proposals);
  if (!proposals.empty() && !core_.consensus.propose(std::move(proposals))) return false;
  for (SharedBytes& change : changes) parts_.members.submit(std::move(change), origin);
  return true;
}

void Proposer::send_pinned(std::uint64_t number, std::vector<raft::Proposal> proposals) {
  const raft::Node& node = core_.consensus.node();
  raft::Message message{.type = raft::MessageType::propose, .to = node.leader(), .from = node.id()};
  set_pin(message, {node.term(), process_, number, sent_.oldest_number()});
  if (!core_.config.strict_reconfig_check) waive_check(message);
  message.entries.reserve(proposals.size());
  for (raft::Proposal& each : proposals) {
    message.entries.push_back({.type = each.type, .data = std::move(each.data)});
  }
  core_.consensus.send(std::move(message));
}

// ---- Lost proposals

void Proposer::end_turn() {
  if (parts_.quota.is_awaited()) expire_queued();  // which queues the writes that fit
  settle_sent();
  propose_held();
}

void Proposer::settle_sent() {
  // The log lacks the applied entry while a snapshot waits to be installed.
  const auto applied = core_.consensus.node().term_of(parts_.apply_loop.applied());
  SentProposals::Settled settled = sent_.settle(applied.value_or(Term{}));
  late_.settle(applied.value_or(Term{}));
  queue_.put_back(std::move(settled.lost));
  for (const RequestId id : settled.unknown) fail(id, etcd_error::kLeaderFailed());
  for (const RequestId id : settled.withdrawn) fail(id, withdrawn());
}

// A connection may break, or a leadership transfer fail, without a new term. The leader recognises
// a batch that it has already taken.
void Proposer::resend() {
  const raft::Node& node = core_.consensus.node();
  if (node.leader() == MemberId{}) return;
  for (const SentProposals::Batch& batch : sent_.resend(node.term(), now())) {
    send_pinned(batch.number, for_raft(batch.proposals, node));
  }
}

// ---- The proposals of other members

bool Proposer::may_take_forwarded() const {
  return has_steady_leader() && !parts_.apply_loop.is_backend_behind();
}

void Proposer::take_forwarded(raft::Message message) {
  if (const auto refusal = refusal_in(message)) {
    core_.log.warn("the leader rejected a membership change; see its server log",
                   {{"leader-member-id", to_hex(message.from)}, {"error", refusal->error.message}});
    return parts_.members.respond(refusal->id, refusal->error);
  }
  // Once committed, such an entry would stop every member, and again at each start.
  const auto is_unknown = [](const raft::Entry& entry) { return !can_decode(entry); };
  if (std::erase_if(message.entries, is_unknown) > 0) {
    core_.log.warn("dropped a forwarded proposal that this version cannot apply",
                   {{"remote-peer-id", to_hex(message.from)}});
  }
  if (message.entries.empty()) return;
  if (may_take_forwarded()) return propose_forwarded(std::move(message));
  held_.add(std::move(message), core_.clock.now() + core_.config.election_timeout);
}

void Proposer::propose_held() {
  if (held_.is_empty() || !may_take_forwarded()) return;
  held_.drop_expired(core_.clock.now());
  for (raft::Message& message : held_.take_all()) propose_forwarded(std::move(message));
}

void Proposer::propose_forwarded(raft::Message message) {
  const raft::Node& node = core_.consensus.node();
  const std::optional<Pin> pin = pin_of(message);
  if (!pin && node.role() != raft::Role::leader) {
    return core_.consensus.step(raft::Received{std::move(message)});  // which passes it on
  }
  if (message.to != core_.config.id || message.from == core_.config.id) return;
  if (pin && (!is_leader_of(pin->term, node) || !taken_.take(message.from, *pin))) return;
  replace_times(message.entries, core_.clock.wall());
  std::vector<raft::Proposal> proposals;
  proposals.reserve(message.entries.size());
  for (raft::Entry& entry : message.entries)
    proposals.push_back({entry.type, std::move(entry.data)});
  const ChangeOrigin origin{message.from, pin.has_value(), waives_check(message)};
  if (!append(std::move(proposals), origin) && pin) taken_.give_back(message.from, *pin);
}

}  // namespace quorate::replica
