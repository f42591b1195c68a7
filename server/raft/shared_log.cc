// A follower checks that its leader has the same log, and confirms reads only with such a leader.
//
// Raft assumes that two entries with the same index and term are equal (Raft §5.3). That fails once
// a majority has lost its state. Example: voter A leads in term 3, and learner B has its entries up
// to 30. A is rolled back to a disk snapshot of term 2, wins term 3 again, and writes other entries
// 10 to 30. By index and term, B's log matches, and B would append A's entry 31 to the lost writes.
//
// So a follower also compares the data of the entries. Requests have random ids, so the entries of
// two histories differ. Three rules use only etcd's messages, and so work with any leader:
//
// 1. A follower acknowledges no more than an append has shown. A leader that reuses a term begins
//    with the first entry of that term, so it has to send the entries that differ.
// 2. In a new term, a follower asks once more for its witness: its newest committed entry with
//    data. A voter skips this in an ordinary failover, which must not take longer.
// 3. A read index counts only while the leader replicates to this member, and has matched all its
//    committed entries. A leader keeps that match only in memory.
#include <algorithm>
#include <iterator>
#include <utility>

#include "server/raft/state.h"

namespace quorate::raft {
namespace {

// More than a member has under way. Only a silent leader lets so many pile up.
constexpr std::size_t kQuestionsMax = 4096;

// Each initial member writes the entries of term 1 by itself, and etcd encodes them differently.
bool is_replicated(const Entry& entry) {
  return entry.term > Term{1};
}

}  // namespace

// ---- Appends

bool Node::State::has_other_data(const Message& append) const {
  for (const Entry& theirs : append.entries) {
    if (theirs.index > log.last_index()) break;
    if (theirs.index <= log.start_index() || !is_replicated(theirs)) continue;
    const Entry& own = log.at(theirs.index);
    if (own.term == theirs.term && own != theirs) return true;
  }
  return false;
}

// Call before follow(). If a lost leader comes back and begins its term anew, it may be another
// process. Its first entries may all be empty, so rule 1 would compare nothing.
//
// The true leader never sends an acknowledged entry again, but ends the suspicion with a heartbeat:
// see note_match(). For that it must have committed the witness, or be able to without this member.
void Node::State::suspect_returning_leader(const Message& message) {
  if (leader != MemberId{} && !has_lost_leader()) return;
  const bool begins_anew =
      message.type == MessageType::heartbeat ? message.commit == Index{} : message.log_term < term;
  if (begins_anew && (log.matches(commit, term) || !tracker.is_voter(config.id))) {
    compared_term = {};
  }
}

// 0 if the leader has shown the witness, or if the log holds none.
// The term of the start counts as compared: this member may have acknowledged the witness before.
Index Node::State::awaited_witness() const {
  if (compared_term == term) return {};
  for (Index index = commit; index > log.start_index(); index = index.prev()) {
    const Entry& entry = log.at(index);
    if (!is_replicated(entry)) break;
    if (!entry.data.empty()) return index;
  }
  return {};
}

EntryLog::Place Node::State::before_witness(EntryLog::Place hint) const {
  const Index witness = awaited_witness();
  if (witness == Index{} || hint.index < witness) return hint;
  return {witness.prev(), log.term_of(witness.prev()).value()};
}

bool Node::State::skips_witness(const Message& append) const {
  const bool is_failover = expecting_ticks > 0 && tracker.is_voter(config.id);
  const Index witness = awaited_witness();
  return !is_failover && witness != Index{} && witness <= append.index;
}

// Acknowledges the leader's log up to `index`.
void Node::State::accept_up_to(Index index) {
  acknowledge(leader, index);
  note_accepted(index);
}

void Node::State::note_accepted(Index index) {
  refused.reset();
  if (index >= awaited_witness()) compared_term = term;
  set_shares_log(index >= commit);
}

// ---- Reads

// A heartbeat carries the leader's commit index, but at most its match for this member. The match
// may lag behind the acknowledgements. It is 0 if the leader's process has had none.
void Node::State::note_match(Index heartbeat_commit) {
  const std::optional<Refused> last = std::exchange(refused, std::nullopt);
  if (heartbeat_commit > Index{}) {
    // A founding member has acknowledged nothing since its start, so it did that before. It had
    // checked this leader's log by then, and had stored the leader's term.
    if (first_term == term) is_founding = false;
    // A new leader's commit index may be below the witness, and may stay there until this member
    // takes an entry. Then no heartbeat can show more than that the match has reached that index.
    if (last && heartbeat_commit >= last->leader_commit && !log.matches(commit, term)) {
      compared_term = term;
    }
  }
  if (heartbeat_commit >= awaited_witness()) compared_term = term;
  if (heartbeat_commit >= commit) return set_shares_log(true);
  if (heartbeat_commit == Index{}) set_shares_log(false);
}

void Node::State::set_shares_log(bool is_so) {
  shares_log = is_so;
  if (shares_log && early_response) take_read_index(*std::exchange(early_response, std::nullopt));
}

void Node::State::note_question(const SharedBytes& context) {
  if (questions.size() == kQuestionsMax) questions.pop_front();
  questions.push_back({context, commit});
}

// etcd and earlier releases respond to any sender, also to one that is not a member.
void Node::State::take_read_index(const Message& response) {
  const SharedBytes& context = response.entries.front().data;
  const auto question = std::ranges::find(questions, context, &Question::context);
  const bool is_open = question != questions.end();
  if (is_open && response.index < question->commit) {
    // The leader of this term has committed that entry itself. A sole voter of etcd may name an old
    // index before it has committed in its term.
    if (response.from == leader && log.matches(question->commit, term)) {
      actions.conflict = LogConflict::foreign_entries;
    }
    return;
  }
  if (!shares_log || has_lost_leader()) {
    early_response = response;
  } else if (response.from == leader) {
    actions.reads.push_back({context, response.index});
    if (is_open) questions.erase(questions.begin(), std::next(question));
  }
}

}  // namespace quorate::raft
