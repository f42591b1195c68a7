#include "server/raft/shared_log.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "server/raft/configuration.h"
#include "server/raft/core.h"

namespace quorate::raft {
namespace {

// More than a member has under way. Only a silent leader lets so many pile up.
constexpr std::size_t kQuestionsMax = 4096;

// Each initial member writes the entries of term 1 by itself, and etcd encodes them differently.
bool is_replicated(const Entry& entry) {
  return entry.term > Term{1};
}

}  // namespace

// Of a compacted entry, the log knows only that its term is not newer than that of the log's start.
bool contradicts_committed(const Core& core, Index index, Term term) {
  const EntryLog& log = core.log;
  if (index < log.start_index()) return term > log.term_of(log.start_index()).value();
  return index <= core.commit && !log.matches(index, term);
}

bool is_foreign(const Core& core, const Message& append) {
  if (contradicts_committed(core, append.index, append.log_term)) return true;
  for (const Entry& theirs : append.entries) {
    if (theirs.index > core.log.last_index()) break;
    if (contradicts_committed(core, theirs.index, theirs.term)) return true;
    if (theirs.index <= core.log.start_index() || !is_replicated(theirs)) continue;
    const Entry& own = core.log.at(theirs.index);
    if (own.term == theirs.term && own != theirs) return true;
  }
  return false;
}

// ---- SharedLog

// If a lost leader comes back and begins its term anew, it may be another process. Its first
// entries may all be empty, so rule 1 would compare nothing. A voter does not ask a leader that may
// be waiting for it to commit the first entry of the term.
void SharedLog::on_leader_back(const Core& core, const Message& message) {
  const bool begins_anew = message.type == MessageType::heartbeat ? message.commit == Index{}
                                                                  : message.log_term < core.term;
  const bool may_ask =
      core.log.matches(core.commit, core.term) || !is_voter(core.conf, core.config.id);
  if (begins_anew && may_ask) compared_term_ = {};
}

// 0 if the leader has shown the witness, or if the log holds none.
Index SharedLog::awaited_witness(const Core& core) const {
  if (compared_term_ == core.term) return {};
  for (Index index = core.commit; index > core.log.start_index(); index = index.prev()) {
    const Entry& entry = core.log.at(index);
    if (!is_replicated(entry)) break;
    if (!entry.data.empty()) return index;
  }
  return {};
}

std::optional<EntryLog::Place> SharedLog::wanted_start(const Core& core) const {
  if (is_founding()) return EntryLog::Place{};
  const Index witness = awaited_witness(core);
  if (witness == Index{}) return std::nullopt;
  return EntryLog::Place{witness.prev(), core.log.term_of(witness.prev()).value()};
}

bool SharedLog::is_skipped_by(const Core& core, const Message& append) const {
  const std::optional<EntryLog::Place> wanted = wanted_start(core);
  if (!wanted || append.index <= wanted->index) return false;
  const bool is_failover =
      !core.has_passed(core.successor_expected) && is_voter(core.conf, core.config.id);
  return is_founding() || !is_failover;
}

void SharedLog::on_accepted(const Core& core, Index index) {
  end_founding();
  if (index >= awaited_witness(core)) compared_term_ = core.term;
}

// A heartbeat's commit index is the lower of the leader's commit index and its match for this
// member. It is 0 if the leader's process has had no acknowledgement.
void SharedLog::on_heartbeat(const Core& core, const Message& heartbeat,
                             std::optional<Index> leader_commit) {
  if (heartbeat.commit == Index{}) return;
  // A founding member has acknowledged nothing since its start, so it did that before. It had
  // checked this leader's log by then, and had stored the leader's term.
  if (founding_term_ == core.term) end_founding();
  // A new leader's commit index may be below the witness, and may stay there until this member
  // takes an entry. Then no heartbeat can show more than that the match has reached that index.
  const bool shows_all_it_can = leader_commit && heartbeat.commit >= *leader_commit &&
                                !core.log.matches(core.commit, core.term);
  if (shows_all_it_can || heartbeat.commit >= awaited_witness(core)) compared_term_ = core.term;
}

// ---- ReadGate

void ReadGate::ask(Core& core, MemberId leader, const SharedBytes& context) {
  if (core.questions.size() == kQuestionsMax) core.questions.pop_front();
  core.questions.push_back({context, core.commit});
  core.send({.type = MessageType::read_index, .to = leader, .entries = {{.data = context}}});
}

// etcd responds to any sender, also to one that is not a member.
void ReadGate::on_response(Core& core, MemberId leader, const Message& response) {
  const SharedBytes& context = response.entries.front().data;
  const auto question = std::ranges::find(core.questions, context, &Question::context);
  const bool is_known = question != core.questions.end();
  if (is_known && response.index < question->commit) {
    // The leader of this term has committed that entry itself. A sole voter of etcd may name an old
    // index before it has committed in its term.
    if (response.from == leader && core.log.matches(question->commit, core.term)) {
      core.actions.conflict = LogConflict::foreign_entries;
    }
  } else if (!is_open_) {
    waiting_ = response;
  } else if (response.from == leader) {
    core.actions.reads.push_back({context, response.index});
    if (is_known) core.questions.erase(core.questions.begin(), std::next(question));
  }
}

void ReadGate::on_match(Core& core, MemberId leader, Index match) {
  if (match < core.commit) return;
  is_open_ = true;
  if (waiting_) on_response(core, leader, *std::exchange(waiting_, std::nullopt));
}

}  // namespace quorate::raft
