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
// this one, is already known to lead: a term has only one leader.
bool Node::State::follow(MemberId from) {
  if (leader != MemberId{} && leader != from) return false;
  if (role != Role::follower) become_follower(term, from);
  election_elapsed = 0;
  failover = {};
  leader = from;
  return true;
}

void Node::State::on_append(const Message& message) {
  if (is_malformed(message) || !follow(message.from)) return;
  if (contradicts_committed(message)) {
    actions.conflict = LogConflict::foreign_entries;
    return;
  }
  if (is_founding) {
    if (message.index != Index{}) return reject(message, {});
    is_founding = false;
  } else if (message.index < commit) {
    return acknowledge(message.from, commit);
  }
  if (!log.matches(message.index, message.log_term)) {
    const Index newest = std::min(message.index, log.last_index());
    return reject(message, log.last_possible_match(newest, message.log_term));
  }
  store(message.entries);
  const Index last{message.index.value() + message.entries.size()};
  commit_to(std::min(message.commit, last));
  acknowledge(message.from, last);
}

void Node::State::acknowledge(MemberId to, Index index) {
  send({.type = MessageType::append_response, .to = to, .term = term, .index = index});
}

void Node::State::reject(const Message& append, EntryLog::Place hint) {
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
  const auto differs = [this](Index index, Term its_term) {
    return index <= commit && log.term_of(index).value_or(its_term) != its_term;
  };
  if (differs(append.index, append.log_term)) return true;
  for (const Entry& entry : append.entries) {
    if (entry.index > commit) break;
    if (differs(entry.index, entry.term)) return true;
  }
  return false;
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
