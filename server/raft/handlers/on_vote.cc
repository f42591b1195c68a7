// Votes and pre-votes: Raft §5.2, §5.4.1, thesis §9.6.
#include "server/raft/state.h"

namespace quorate::raft {

void Node::State::on_vote(const Message& message) {
  const bool is_failover = config.has_failover && message.context.view() == kCampaignFailover;
  if (is_failover && message.type == MessageType::pre_vote) {
    return on_failover_request(message);
  }
  respond_to_vote(message);
}

void Node::State::respond_to_vote(const Message& message) {
  const bool is_pre_vote = message.type == MessageType::pre_vote;
  const MessageType response =
      is_pre_vote ? MessageType::pre_vote_response : MessageType::vote_response;
  const bool may_vote = vote == message.from ||                          // repeats our vote
                        (vote == MemberId{} && leader == MemberId{}) ||  // not voted yet
                        (is_pre_vote && message.term > term);  // a pre-vote is not binding
  // A learner votes too. A candidate asks only members that it knows as voters, so this member may
  // have been promoted without having learned of it.
  if (!may_vote || !log.is_up_to_date(message.index, message.log_term)) {
    // The rejection carries our commit index and its term; see learn_commit().
    send({.type = response,
          .to = message.from,
          .term = term,
          .log_term = *log.term_of(commit),
          .commit = commit,
          .reject = true});
    return;
  }
  // Respond with the request's term. The candidate would ignore a pre-vote response with our own,
  // older term.
  send({.type = response, .to = message.from, .term = message.term});
  if (is_pre_vote) return;
  election_elapsed = 0;
  failover = {};
  vote = message.from;
}

void Node::State::on_vote_response(const Message& message) {
  if (message.reject) learn_commit(message.commit, message.log_term);
  const bool is_failover = role == Role::follower || failover.round_ticks > 0;
  if (is_failover && message.type == MessageType::pre_vote_response) {
    return on_failover_response(message);
  }
  // Late responses to our pre-vote do not elect us.
  const Role asked =
      message.type == MessageType::vote_response ? Role::candidate : Role::pre_candidate;
  if (role != asked) return;
  tracker.record_vote(message.from, !message.reject);
  decide_election();
}

// Conf changes take effect when they are applied, which can deadlock two voters. Suppose A has
// applied its own removal or demotion, and B does not know that the change is committed. A may not
// stand for election. B still needs A's vote, and does not get it while B's log is shorter. So A's
// rejection carries its commit index, and B learns of the change. etcd's members neither send nor
// read these fields.
void Node::State::learn_commit(Index index, Term index_term) {
  if (role == Role::leader || index <= commit || !log.matches(index, index_term)) return;
  commit = index;
  if (role != Role::follower && has_unapplied_conf_change()) become_follower(term, MemberId{});
}

}  // namespace quorate::raft
