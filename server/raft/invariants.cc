#include "server/raft/invariants.h"

#include <sstream>

#include "server/raft/configuration.h"
#include "server/raft/state.h"

namespace quorate::raft {

const char* Invariants::broken_order(const State& s) {
  const Core& c = s.core;
  if (c.commit > c.log.last_index()) return "commit <= last";
  if (c.log.start_index() > c.commit) return "start <= commit";
  if (c.applying > c.commit) return "applying <= commit";
  if (c.applied > c.applying) return "applied <= applying";
  if (!c.is_installing() && c.applying > c.writes.durable()) return "applying <= durable";
  if (c.awaits_conf && c.applied == c.applying) return "a conf change is not applied implicitly";
  return nullptr;
}

const char* Invariants::broken_log(const State& s) {
  Index index = s.core.log.start_index();
  Term term = *s.core.log.term_of(index);
  for (const Entry& entry : s.core.log.entries()) {
    index = index.next();
    if (entry.index != index) return "entries are consecutive";
    if (entry.term < term) return "terms never decrease within the Raft log";
    term = entry.term;
  }
  return term > s.core.term ? "no entry is newer than the term" : nullptr;
}

const char* Invariants::broken_role(const State& s) {
  const Core& c = s.core;
  if (!check_conf(c.conf)) return "the configuration is valid";
  if (const Follower* const follower = s.as<Follower>()) {
    if (follower->leader() == c.config.id) return "a follower does not follow itself";
    if (!follower->is_polling()) return nullptr;
    if (follower->leader() != MemberId{}) return "a follower that polls knows no leader";
  } else if (c.vote != c.config.id) {
    return "a candidate or leader has voted for itself";
  }
  return s.as<Leader>() || is_voter(c.conf, c.config.id) ? nullptr : "only a voter asks for votes";
}

const char* Invariants::broken_leader(const State& s) {
  const Core& c = s.core;
  const Leader* const leader = s.as<Leader>();
  if (leader == nullptr) return nullptr;
  if (!is_voter(c.conf, c.config.id) && leader->successor() == MemberId{}) {
    return "a leader is a voter, or transfers leadership";
  }
  if (c.writes.hard_state().term != c.term) return "a leader's term is durable";
  if (c.writes.hard_state().vote != c.vote) return "a leader's vote is durable";
  if (c.log.last_term() != c.term) return "a leader begins its term with an entry";
  if (c.is_installing()) return "a leader has its state";
  if (leader->successor() == c.config.id) return "a leader transfers leadership to another node";
  return nullptr;
}

const char* Invariants::broken_progress(const State& s) {
  if (!s.as<Leader>()) return nullptr;
  for (const Node::PeerProgress& peer : s.as<Leader>()->progress(s.core)) {
    if (peer.match >= peer.next) return "match < next";
    if (peer.next > s.core.log.last_index().next()) return "next <= last + 1";
  }
  return nullptr;
}

const char* Invariants::broken_writes(const State& s) {
  const Core& c = s.core;
  const bool has_new_vote = c.saved.term != c.term || c.saved.vote != c.vote;
  if (has_new_vote) return "a new term or vote is handed out in the same step";
  if (c.saved_index != c.log.last_index()) return "new entries are handed out in the same step";
  if (c.unsaved_snapshot) return "a snapshot is handed out in the same step";
  if (!c.new_promises.empty()) return "promises are sent or held in the same step";
  if (c.writes.durable() > c.log.last_index()) return "durable <= last";
  PersistId write = c.writes.completed().next();
  for (const Core::Promise& promise : c.promises) {
    if (promise.write < write) return "promises are held no longer than needed, in order";
    if (promise.write > c.writes.newest()) return "no promise waits for a write to come";
    write = promise.write;
  }
  return nullptr;
}

const char* Invariants::broken_change(const Before& before, const State& s) {
  const Core& c = s.core;
  const HardState& then = before.hard_state;
  if (c.term < then.term) return "terms never decrease";
  if (c.commit < then.commit) return "commit never decreases";
  // A founding member discards its own state for a snapshot at the same index.
  const bool starts_over = c.applied == Index{} && c.log.start_index() == before.applied;
  if (c.applied < before.applied && !starts_over) return "applied never decreases";
  if (c.term != then.term) return nullptr;
  if (then.vote != MemberId{} && c.vote != then.vote) return "one vote a term";
  const MemberId leader = s.soft_state().leader;
  const bool are_known = leader != MemberId{} && before.leader != MemberId{};
  return are_known && leader != before.leader ? "one leader a term" : nullptr;
}

std::optional<std::string> Invariants::broken(const Node& node) {
  const State& s = *node.state_;
  const char* claim = nullptr;
  for (const auto check :
       {broken_order, broken_log, broken_role, broken_leader, broken_progress, broken_writes}) {
    if (claim == nullptr) claim = check(s);
  }
  if (claim == nullptr && before_) claim = broken_change(*before_, s);
  const bool is_same_term = before_ && before_->hard_state.term == node.term();
  const bool keeps_leader = is_same_term && node.leader() == MemberId{};
  before_ = {node.hard_state(), s.core.applied, keeps_leader ? before_->leader : node.leader()};
  if (claim == nullptr) return std::nullopt;
  std::ostringstream text;
  text << "broken: " << claim << "\n";
  node.dump(text);
  return text.str();
}

}  // namespace quorate::raft
