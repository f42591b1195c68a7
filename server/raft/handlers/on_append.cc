// A follower takes entries from its leader (Raft §5.3).
#include <algorithm>

#include "common/ensure.h"
#include "server/raft/state.h"

namespace quorate::raft {
namespace {

// True for an append that no leader sends: its indexes have gaps, or its entries' terms decrease or
// exceed the message's term.
bool is_malformed(const Message& append) {
  Index index = append.index;
  Term term = append.log_term;
  for (const Entry& entry : append.entries) {
    index = index.next();
    if (entry.index != index) return true;
    if (entry.term < term) return true;
    term = entry.term;
  }
  return term > append.term;
}

}  // namespace

// Accepts the sender as the leader of the current term. Returns false if another member, possibly
// this one, is already known to lead: a term has only one leader. But voters that were rolled back
// may elect a second one, and a learner holds no election in which it would forget the first.
bool Node::State::follow(MemberId from) {
  if (leader != MemberId{} && leader != from && !is_leader_silent()) return false;
  if (role != Role::follower) become_follower(term, from);
  if (has_lost_leader()) shares_log = false;  // another process may lead now
  election_elapsed = 0;
  failover = {};
  leader = from;
  return true;
}

void Node::State::on_append(const Message& message) {
  if (is_malformed(message)) return;
  suspect_returning_leader(message);
  if (!follow(message.from)) return;
  if (contradicts_committed(message) || has_other_data(message)) {
    actions.conflict = LogConflict::foreign_entries;
    return;
  }
  const Index last{message.index.value() + message.entries.size()};
  const bool lacks_witness = skips_witness(message);
  if (is_founding) {
    if (message.index != Index{}) return reject(message, {});
    is_founding = false;
  } else if (message.index < commit && !lacks_witness) {
    return accept_up_to(std::min(last, commit));
  }
  if (lacks_witness || !log.matches(message.index, message.log_term)) {
    const Index newest = std::min(message.index, log.last_index());
    return reject(message, before_witness(log.last_possible_match(newest, message.log_term)));
  }
  store(message.entries);
  const Index old_commit = commit;
  commit_to(std::min(message.commit, last));
  // An append that only brings the commit index needs no response. Its previous entry is of this
  // term, so this member has acknowledged it to this leader. If that response was lost, the leader
  // sends an empty append after the next heartbeat, and that one does not raise the commit index.
  const bool is_commit_only =
      message.entries.empty() && message.log_term == term && commit > old_commit;
  is_commit_only ? note_accepted(last) : accept_up_to(last);
}

void Node::State::acknowledge(MemberId to, Index index) {
  send({.type = MessageType::append_response, .to = to, .term = term, .index = index});
}

void Node::State::reject(const Message& append, EntryLog::Place hint) {
  // If the leader cannot go back, etcd and earlier releases repeat a refused append at once. So the
  // same refusal leaves only once between two heartbeats.
  const bool is_repeated = refused && refused->previous == append.index;
  refused = Refused{append.index, append.commit};
  if (is_repeated) return;
  send({.type = MessageType::append_response,
        .to = append.from,
        .term = term,
        .log_term = hint.term,
        .index = append.index,
        .reject = true,
        .reject_hint = hint.index});
}

// A leader holds every entry that was committed before its term (Raft §5.4.3).
bool Node::State::contradicts_committed(const Message& append) const {
  if (contradicts_committed(append.index, append.log_term)) return true;
  for (const Entry& entry : append.entries) {
    if (entry.index > commit) break;
    if (contradicts_committed(entry.index, entry.term)) return true;
  }
  return false;
}

// Of a compacted entry, the log knows only that its term is not newer than that of the log's start.
bool Node::State::contradicts_committed(Index index, Term its_term) const {
  if (index < log.start_index()) return its_term > log.term_of(log.start_index()).value();
  return index <= commit && !log.matches(index, its_term);
}

void Node::State::commit_to(Index index) {
  ENSURE(index <= log.last_index());
  commit = std::max(commit, index);
}

void Node::State::store(std::span<const Entry> entries) {
  const auto fresh = entries.subspan(log.count_known(entries));
  if (fresh.empty()) return;
  const Index first = fresh.front().index;
  ENSURE(first > commit);  // a committed entry is never replaced
  if (first <= log.last_index()) {
    log.cut_from(first);
    writes.cut_after(first.prev());
    saved_index = std::min(saved_index, first.prev());
  }
  for (const Entry& entry : fresh) log.append(entry);
}

}  // namespace quorate::raft
