#include "server/raft/state.h"

#include <algorithm>
#include <utility>

#include "common/ensure.h"
#include "server/raft/configuration.h"

namespace quorate::raft {
namespace {

// A normal election takes two writes to the disk and a round trip.
constexpr std::uint32_t kSuccessorTicks = 3;

// False for an append that no leader sends: its indexes have gaps, or its entries' terms decrease
// or exceed the message's term.
bool has_ordered_entries(const Message& append) {
  Index index = append.index;
  Term term = append.log_term;
  for (const Entry& entry : append.entries) {
    index = index.next();
    if (entry.index != index || entry.term < term) return false;
    term = entry.term;
  }
  return term <= append.term;
}

// False for a message that must change nothing, not even the term.
bool is_admissible(const Core& core, const Message& message) {
  // No real cluster reaches such a term or index, and incrementing one could overflow.
  constexpr std::uint64_t kMost = std::uint64_t{1} << 62;
  if (message.term.value() > kMost || message.index.value() > kMost) return false;
  if (message.to != core.config.id) return false;
  if (message.from == core.config.id || message.from == MemberId{}) return false;
  const bool has_term = message.term != Term{};
  switch (message.type) {
    case MessageType::propose:
      return true;
    case MessageType::read_index:
      return message.entries.size() == 1;
    case MessageType::append:
      return has_term && has_ordered_entries(message);
    case MessageType::snapshot:
      return has_term && message.snapshot && message.snapshot->index.value() <= kMost &&
             message.snapshot->term <= message.term;
    // The sender of a request may be a member whose addition this one has not applied yet.
    case MessageType::heartbeat:
    case MessageType::vote:
    case MessageType::pre_vote:
    case MessageType::transfer_leader:
    case MessageType::timeout_now:
      return has_term;
    case MessageType::read_index_response:
      if (message.entries.size() != 1) return false;
      [[fallthrough]];
    case MessageType::append_response:
    case MessageType::heartbeat_response:
    case MessageType::vote_response:
    case MessageType::pre_vote_response:
      return has_term && is_member(core.conf, message.from);
  }
  return false;
}

// True if the log begins with a restore, which leaves term 1, and no leader has written to it.
// Each leader begins with a normal entry; --force-new-cluster writes only conf changes.
bool awaits_first_leader(const EntryLog& log) {
  return log.start_index() != Index{} && log.matches(log.start_index(), Term{1}) &&
         std::ranges::find(log.entries(), EntryType::normal, &Entry::type) == log.entries().end();
}

}  // namespace

Node::State::State(const Config& config, Rng rng, Restored restored)
    : core{config, rng, std::move(restored)}, role{std::in_place_type<Follower>, core} {}

// ---- A step

void Node::State::handle(const Event& event) {
  std::visit([this](const auto& alternative) { on(alternative); }, event);
}

// A sole voter may pass through all roles here.
Actions Node::State::finish() {
  if (const auto* follower = as<Follower>()) {
    if (const std::optional<Cause> cause = follower->mandate(core)) stand(*cause);
  }
  if (const auto* candidate = as<Candidate>()) {
    if (candidate->has_won(core)) {
      role.emplace<Leader>(core, candidate->cause());
    } else if (candidate->has_lost(core)) {
      become_follower();
    }
  }
  Leader* const leader = as<Leader>();
  if (leader != nullptr) leader->conclude(core);
  core.hand_out();
  if (leader != nullptr) leader->on_handed_out(core.actions.apply);
  if (soft_state() != told) core.actions.soft_state = told = soft_state();
  return std::exchange(core.actions, {});
}

// ---- Roles and terms

SoftState Node::State::soft_state() const {
  if (const auto* follower = as<Follower>()) {
    return {follower->leader(), follower->is_polling() ? Role::pre_candidate : Role::follower};
  }
  return as<Leader>() ? SoftState{core.config.id, Role::leader} : SoftState{{}, Role::candidate};
}

MemberId Node::State::followed() const {
  const auto* const follower = as<Follower>();
  return follower == nullptr ? MemberId{} : follower->leader();
}

Follower& Node::State::become_follower() {
  if (const auto* leader = as<Leader>()) leader->step_down(core);
  return role.emplace<Follower>(core);
}

void Node::State::begin_term(Term term) {
  if (soft_state().leader != MemberId{}) core.successor_expected = core.after(kSuccessorTicks);
  core.term = term;
  core.vote = {};
}

bool Node::State::reach(Term term) {
  if (term > core.term) {
    begin_term(term);
    become_follower();
  }
  return term == core.term;
}

// Raft needs terms to rise, but not by one. A restored cluster skips the terms that its clients may
// have seen before the restore. It does so only here: the checks of the start know restored files
// by their term 1, and a pre-vote must change no term.
// Requires: this member does not lead.
void Node::State::stand(Cause cause) {
  if (!core.may_stand()) return;
  const Term next = core.term.next();
  const bool jumps = next < core.config.restored_term && awaits_first_leader(core.log);
  begin_term(jumps ? core.config.restored_term : next);
  role.emplace<Candidate>(core, cause);
}

// ---- Events

void Node::State::on(const Tick& event) {
  core.now = core.now.next();
  if (auto* const leader = as<Leader>()) {
    if (!leader->tick(core)) become_follower();
  } else if (auto* const follower = as<Follower>()) {
    if (!event.may_campaign) return follower->postpone_timeout();
    if (follower->tick(core) && !follower->mandate(core)) on(Campaign{});
  } else if (event.may_campaign && as<Candidate>()->has_timed_out(core)) {
    on(Campaign{});
  }
}

void Node::State::on(const Campaign&) {
  if (as<Leader>() || !core.may_stand()) return;
  if (!core.config.pre_vote) return stand(Cause::timeout);
  (as<Follower>() ? *as<Follower>() : become_follower()).begin_poll(core);
}

void Node::State::on(const PeerGone& event) {
  if (auto* const follower = as<Follower>()) follower->on_peer_gone(core, event.peer);
}

void Node::State::on(const Proposed& event) {
  core.actions.proposals_dropped = !propose(event.proposals);
}

bool Node::State::propose(std::vector<Proposal> proposals) {
  if (auto* const leader = as<Leader>()) return leader->propose(core, proposals);
  if (followed() == MemberId{}) return false;
  Message forward{.type = MessageType::propose, .to = followed()};
  forward.entries.reserve(proposals.size());
  for (Proposal& proposal : proposals) {
    forward.entries.push_back({.type = proposal.type, .data = std::move(proposal.data)});
  }
  core.send(std::move(forward));
  return true;
}

void Node::State::on(const ReadAsked& event) {
  if (auto* const leader = as<Leader>()) return leader->read(core, core.config.id, event.context);
  if (followed() == MemberId{}) return core.actions.reads_dropped.push_back(event.context);
  ReadGate::ask(core, followed(), event.context);
}

void Node::State::on(const TransferAsked& event) {
  if (auto* const leader = as<Leader>()) return leader->transfer_to(core, event.to);
  if (followed() == MemberId{}) return;
  // On the wire, `from` names the successor.
  core.send({.type = MessageType::transfer_leader,
             .to = followed(),
             .from = event.to,
             .term = core.term});
}

void Node::State::on(const Persisted& event) {
  core.on_persisted(event.id);
  if (auto* const leader = as<Leader>()) leader->on_persisted();
}

void Node::State::on(const Applied& event) {
  core.on_applied(event.index);
}

void Node::State::on(const ConfApplied& event) {
  if (!core.on_conf_applied(event)) return;
  if (auto* const leader = as<Leader>()) return leader->on_conf_changed(core);
  if (as<Follower>() && event.change.type == ConfChangeType::remove) {
    as<Follower>()->on_member_removed(core, event);
  }
}

void Node::State::on(const Compacted& event) {
  ENSURE(event.index <= core.applied);
  core.log.compact_to(event.index, event.stored_after);
}

Replication* Node::State::replication_to(MemberId follower) {
  return as<Leader>() ? as<Leader>()->replication_to(follower) : nullptr;
}

void Node::State::on(const Fetched& event) {
  // The disk has lost this entry, so a follower that lacks it needs a snapshot.
  if (event.entries.empty()) core.log.compact_to(core.log.start_index(), event.first);
  if (Replication* const replication = replication_to(event.peer)) replication->on_fetched(event);
}

void Node::State::on(const Unreachable& event) {
  if (Replication* const replication = replication_to(event.peer)) replication->on_unreachable();
}

void Node::State::on(const SnapshotReported& event) {
  Replication* const replication = replication_to(event.peer);
  if (replication != nullptr) replication->on_snapshot_reported(event.arrived);
}

// ---- Messages

void Node::State::on(const Received& event) {
  const Message& message = event.message;
  if (!is_admissible(core, message)) return;
  switch (message.type) {
    case MessageType::propose:
    case MessageType::read_index:
      return on_forwarded(message);
    case MessageType::append:
    case MessageType::heartbeat:
    case MessageType::snapshot:
      return on_leader_message(message);
    case MessageType::vote:
    case MessageType::pre_vote:
      return on_vote_request(message);
    case MessageType::vote_response:
    case MessageType::pre_vote_response:
      return on_vote_response(message);
    case MessageType::append_response:
    case MessageType::heartbeat_response:
      if (reach(message.term) && as<Leader>()) as<Leader>()->on_response(core, message);
      return;
    case MessageType::read_index_response:
      if (reach(message.term) && as<Follower>()) {
        as<Follower>()->on_read_index_response(core, message);
      }
      return;
    case MessageType::transfer_leader:
      if (reach(message.term)) on(TransferAsked{message.from});
      return;
    case MessageType::timeout_now:
      // The leader itself asks for this election, so it needs no pre-votes.
      if (reach(message.term) && as<Follower>() && !as<Follower>()->has_yielded(core)) {
        stand(Cause::transfer);
      }
      return;
  }
}

// These messages carry a client's request, and no term. Their sender is not told about a loss.
void Node::State::on_forwarded(const Message& message) {
  if (message.type == MessageType::propose) {
    std::vector<Proposal> proposals;
    proposals.reserve(message.entries.size());
    for (const Entry& entry : message.entries) proposals.push_back({entry.type, entry.data});
    static_cast<void>(propose(std::move(proposals)));
  } else if (auto* const leader = as<Leader>()) {
    leader->read(core, message.from, message.entries.front().data);
  } else if (followed() != MemberId{}) {
    // The leader responds directly to the first sender.
    core.send(
        {.type = message.type, .to = followed(), .from = message.from, .entries = message.entries});
  }
}

void Node::State::on_leader_message(const Message& message) {
  if (reach(message.term)) {
    if (as<Candidate>()) become_follower();
    if (auto* const follower = as<Follower>()) follower->on_leader_message(core, message);
  } else if (message.type != MessageType::snapshot) {
    // This term deposes the sender. Otherwise this member might never rejoin: it ignores that
    // leader, and the others ignore its requests for votes.
    core.promise({.type = MessageType::append_response, .to = message.from, .term = core.term});
  }
}

void Node::State::on_vote_request(const Message& request) {
  const Cause cause = cause_of(request);
  // A removed or partitioned member must not depose a leader that the others hear (thesis §4.2.3).
  if (request.term > core.term && core.config.check_quorum && cause != Cause::transfer) {
    if (as<Leader>() || (as<Follower>() && as<Follower>()->is_loyal(core, cause))) return;
  }
  // A pre-vote's term does not exist yet. A request of an older term gets a refusal with this term,
  // which its sender may learn in no other way: this member's configuration may lack the sender.
  if (request.type == MessageType::vote) static_cast<void>(reach(request.term));
  Follower* const follower = as<Follower>();
  const bool is_failover = request.type == MessageType::pre_vote && request.term >= core.term &&
                           cause == Cause::failover && core.config.has_failover;
  if (is_failover) {
    if (follower != nullptr) follower->on_failover_request(core, request);
  } else if (respond_to_vote(core, soft_state().leader, request) && follower != nullptr) {
    follower->wait_anew(core);
  }
}

void Node::State::on_vote_response(const Message& response) {
  const bool is_pre_vote = response.type == MessageType::pre_vote_response;
  // A granted pre-vote repeats the term of its request. All other responses have their sender's.
  const bool is_current =
      is_pre_vote && !response.reject ? response.term == core.term.next() : reach(response.term);
  if (!is_current || as<Leader>()) return;
  if (response.reject) learn_commit(response);
  if (is_pre_vote && as<Follower>()) as<Follower>()->on_pre_vote_response(core, response);
  if (!is_pre_vote && as<Candidate>()) as<Candidate>()->on_response(response);
}

// Conf changes take effect when they are applied, which can deadlock two voters. Suppose A has
// applied its own removal or demotion, and B does not know that the change is committed. A may not
// stand for election. B still needs A's vote, and does not get it while B's log is shorter. So A's
// refusal carries its commit index, and B learns of the change.
void Node::State::learn_commit(const Message& refusal) {
  if (refusal.commit <= core.commit || !core.log.matches(refusal.commit, refusal.log_term)) return;
  core.commit_to(refusal.commit);
  // A ballot is valid only for the voters that it began with.
  if (!core.may_stand()) (as<Follower>() ? *as<Follower>() : become_follower()).end_poll();
}

}  // namespace quorate::raft
