// Requests become proposals, and proposals go to Raft in batches.
#include <utility>

#include "common/text/hex.h"
#include "proto/raft.pb.h"
#include "server/replica/apply/space.h"
#include "server/replica/errors.h"
#include "server/replica/replica.h"

namespace quorate::replica {
namespace {

bool can_decode(const raft::Entry& entry) {
  if (entry.type == raft::EntryType::normal) {
    return entry.data.empty() || decode_command(entry.data).has_value();
  }
  raftpb::ConfChange change;
  return decode_change(entry, change);
}

}  // namespace

void Replica::propose(auth::Identity who, Request request, std::string_view wire,
                      CommandDone done) {
  thread_checker_.check();
  const RequestId id = ids_.next();
  // The shortest TTL depends on this member's flags, so the entry has to carry it.
  std::string raised;
  auto* const grant = std::get_if<etcdserverpb::LeaseGrantRequest>(&request);
  if (grant != nullptr && grant->ttl() < config_.lease_ttl_min) {
    grant->set_ttl(config_.lease_ttl_min);
    wire = raised = grant->SerializeAsString();
  }
  admit({id, std::move(who)}, std::move(request), wire, std::move(done));
  last_proposed_ = id;  // last: callbacks above may have proposed more
}

void Replica::admit(CommandHeader header, Request request, std::string_view wire,
                    CommandDone done) {
  const std::uint64_t cost = space_cost(request);
  Status admitted = is_stopped_ ? Status{stopped()} : check_anonymous(header.who, request);
  if (admitted && !quota_.take_disk_space(cost)) admitted = no_disk_space();
  if (admitted && !quota_.has_space_for(cost)) {
    return quota_.refuse(std::move(request), std::move(done));
  }
  const std::size_t entry_bytes = encoded_size(header, request, wire.size());
  if (admitted && entry_bytes > config_.request_bytes_max) admitted = too_large();
  if (admitted) admitted = has_capacity();
  if (admitted && quota_.is_held_back(request)) admitted = no_space();
  if (!admitted) return done(Command{std::move(header), std::move(request), {}}, admitted.error());
  enqueue(make_command(std::move(header), std::move(request), wire), std::move(done));
  propose_if_full();
}

void Replica::propose(v2store::Command request, V2Done done) {
  thread_checker_.check();
  const RequestId id = request.id = ids_.next();
  admit(std::move(request), std::move(done));
  last_proposed_ = id;
}

void Replica::admit(v2store::Command request, V2Done done) {
  Status admitted = is_stopped_ ? Status{stopped()} : has_capacity();
  if (admitted) admitted = quota_.admit(request);
  if (!admitted) return done(admitted.error());
  if (request.operation != v2store::Operation::expire) request.time = clock_.wall();
  enqueue(make_command(std::move(request)),
          [done = std::move(done)](const Command& /*command*/, Result<Applied> result) mutable {
            if (!result) return done(result.error());
            done(std::get<V2Outcome>(std::move(result->outcome)));
          });
  propose_if_full();
}

void Replica::publish(v2store::Command node, CommandDone done) {
  node.id = ids_.next();
  enqueue(make_command(std::move(node)), std::move(done));
}

void Replica::enqueue(Command command, CommandDone done) {
  proposals_.add(command.header.id, {raft::EntryType::normal, command.data}, proposal_deadline());
  pending_.add(std::move(command), std::move(done), ticks_.deadline());
}

void Replica::propose_change(RequestId id, std::string change) {
  proposals_.add(id, {raft::EntryType::conf_change, SharedBytes{change}}, proposal_deadline());
}

ProposalQueue::Deadline Replica::proposal_deadline() const {
  return {ticks_.deadline(), clock_.now() + config_.request_timeout()};
}

void Replica::withdraw(RequestId id) {
  thread_checker_.check();
  const RequestId proposal = changes_.withdraw(id);
  if (proposals_.remove(proposal)) fail_proposal(proposal, withdrawn());
}

void Replica::expire_proposals() {
  const Clock::Steady now = clock_.now();
  held_.drop_expired(now);
  for (const RequestId id : proposals_.remove_expired({ticks_.now(), now})) {
    fail_proposal(id, timed_out());
  }
}

void Replica::fail_proposal(RequestId id, const Error& error) {
  ++machine_.counters().proposals_failed;
  if (auto entry = pending_.take(id)) entry->done(entry->command, error);
  changes_.respond(id, error);
}

// Applying would refuse such a request anyway. Refusing it now keeps anonymous clients from filling
// the log.
Status Replica::check_anonymous(const auth::Identity& who, const Request& request) const {
  return who.is_nobody() ? access().permits(who, request) : Status{};
}

Status Replica::has_capacity() const {
  const auto backlog = node_.commit_index().value() - applied_.value();
  const auto unwritten = proposals_.bytes() + flusher_.unflushed_bytes();
  // Besides the entries kept for followers, the log holds entries that wait to be written.
  const bool is_stuck = node_.log_bytes() > 2 * config_.unflushed_bytes_max;
  if (is_stuck || backlog > config_.apply_backlog_max || unwritten > config_.unflushed_bytes_max) {
    return too_many_requests();
  }
  return {};
}

// Raft drops proposals while there is no leader, and during a leadership transfer.
bool Replica::has_steady_leader() const {
  return node_.leader() != MemberId{} && node_.transferring_to() == MemberId{};
}

// While the backend is far behind, proposals wait too. That slows down the clients that wait for
// their responses, and refuses none of them.
bool Replica::may_propose() const {
  return has_steady_leader() && flusher_.unflushed_bytes() <= config_.unflushed_bytes_max / 4 * 3;
}

bool Replica::may_take_forwarded() const {
  return has_steady_leader() && !is_backend_behind();
}

// Proposes a full batch at once, so that the disk writes it while this turn reads more requests.
void Replica::propose_if_full() {
  if (batching_.is_full(proposals_.size())) propose_batch();
}

void Replica::propose_batch() {
  if (proposals_.size() == 0 || !may_propose()) return;
  expire_proposals();
  ProposalQueue::Batch batch = proposals_.take_all();
  if (batch.ids.empty()) return;
  raft::Actions actions = node_.propose(std::move(batch.proposals));
  const bool is_dropped = actions.proposals_dropped;
  carry_out(std::move(actions));
  if (!is_dropped) return;
  for (const RequestId id : batch.ids) fail_proposal(id, proposal_dropped());
}

void Replica::take_forwarded(raft::Message message) {
  // Once committed, such an entry would stop every member, and again at each start.
  const auto is_unknown = [](const raft::Entry& entry) { return !can_decode(entry); };
  if (std::erase_if(message.entries, is_unknown) > 0) {
    log_.warn("dropped a forwarded proposal that this version cannot apply",
              {{"remote-peer-id", to_hex(message.from)}});
  }
  if (message.entries.empty()) return;
  if (may_take_forwarded()) return step(raft::Received{std::move(message)});
  held_.add(std::move(message), clock_.now() + config_.election_timeout);
}

void Replica::propose_held() {
  if (held_.is_empty() || !may_take_forwarded()) return;
  held_.drop_expired(clock_.now());
  for (raft::Message& message : held_.take_all()) step(raft::Received{std::move(message)});
}

}  // namespace quorate::replica
