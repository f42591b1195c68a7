#include "server/raft/election.h"

#include <string_view>
#include <utility>

#include "server/raft/configuration.h"

namespace quorate::raft {
namespace {

constexpr std::string_view kTransferContext = "CampaignTransfer";  // etcd's members know this one
constexpr std::string_view kFailoverContext = "CampaignFailover";

// A member has one vote in a term. It has promised nothing about a later term, and a term with a
// leader needs no further vote.
bool is_free_to_vote(const Core& core, MemberId leader, const Message& request) {
  if (request.term != core.term) return request.term > core.term;
  return core.vote == MemberId{} ? leader == MemberId{} : core.vote == request.from;
}

}  // namespace

Cause cause_of(const Message& request) {
  if (request.context.view() == kTransferContext) return Cause::transfer;
  return request.context.view() == kFailoverContext ? Cause::failover : Cause::timeout;
}

void ask_for_vote(Core& core, MessageType type, Cause cause, MemberId voter) {
  Message request{.type = type,
                  .to = voter,
                  .term = core.term,
                  .log_term = core.log.last_term(),
                  .index = core.log.last_index()};
  if (cause == Cause::transfer) request.context = SharedBytes{kTransferContext};
  if (cause == Cause::failover) request.context = SharedBytes{kFailoverContext};
  // A real request announces this member's vote for itself.
  if (type == MessageType::vote) return core.promise(std::move(request));
  request.term = core.term.next();
  core.send(std::move(request));
}

// A learner responds too. A candidate asks only the members that it knows as voters, so this member
// may have been promoted without having learned of it.
bool respond_to_vote(Core& core, MemberId leader, const Message& request) {
  const bool is_real = request.type == MessageType::vote;
  const bool has_whole_log = core.log.is_up_to_date(request.index, request.log_term);
  const bool is_granted = has_whole_log && is_free_to_vote(core, leader, request);
  Message response{.type = is_real ? MessageType::vote_response : MessageType::pre_vote_response,
                   .to = request.from,
                   .term = is_granted ? request.term : core.term,
                   .reject = !is_granted};
  if (!is_granted) {
    // See Node::State::learn_commit(). etcd's members neither send nor read these two fields.
    response.commit = core.commit;
    response.log_term = core.log.term_of(core.commit).value();
  }
  core.promise(std::move(response));
  if (is_real && is_granted) core.vote = request.from;
  return is_real && is_granted;
}

// ---- Ballot

Ballot::Ballot(Core& core, MessageType type, Cause cause) : awaited_{core.conf.voters} {
  std::erase(awaited_, core.config.id);
  for (const MemberId voter : awaited_) ask_for_vote(core, type, cause, voter);
}

void Ballot::count(const Message& response) {
  if (std::erase(awaited_, response.from) > 0 && !response.reject) ++grants_;
}

bool Ballot::is_won(const Core& core) const {
  return is_majority(core.conf, grants_);
}

bool Ballot::is_lost(const Core& core) const {
  return !is_majority(core.conf, grants_ + awaited_.size());
}

// ---- Candidate

Candidate::Candidate(Core& core, Cause cause)
    : cause_{cause},
      ballot_{core, MessageType::vote, cause},
      timeout_{core.after(core.draw_election_timeout())} {
  core.vote = core.config.id;
}

// The ballot counts the own vote. A crash must not free that vote for another candidate.
bool Candidate::has_won(const Core& core) const {
  const HardState& durable = core.writes.hard_state();
  return durable.term == core.term && durable.vote == core.vote && ballot_.is_won(core);
}

}  // namespace quorate::raft
