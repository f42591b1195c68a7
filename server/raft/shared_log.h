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
//
// The founding entries, of term 1, are a fourth case: see Node::is_founding().
//
// A follower asks for an entry by refusing the appends that begin after it. But a leader never goes
// back below its match, and a restarted follower does not know what it has acknowledged. So the
// follower stops asking once a heartbeat shows that this leader has had its acknowledgement.
#pragma once

#include <optional>

#include "server/raft/entry_log.h"

namespace quorate::raft {

struct Core;

// True if the log has committed another entry in this place. A leader holds every entry that was
// committed before its term (Raft §5.4.3).
[[nodiscard]] bool contradicts_committed(const Core& core, Index index, Term term);
// True if the append contradicts a committed entry, or has other data for an index and term.
[[nodiscard]] bool is_foreign(const Core& core, const Message& append);

// The entries that the leader still has to show. This outlives a term.
class SharedLog {
 public:
  // The term of the start counts as compared: this member may have acknowledged the witness before.
  SharedLog(Term term, bool is_founding)
      : compared_term_{term}, founding_term_{is_founding ? std::optional{term} : std::nullopt} {}

  // Call with the first append or heartbeat of a leader that was unknown or lost.
  void on_leader_back(const Core& core, const Message& message);
  // The newest place at which an append may begin, if the leader has to go back.
  [[nodiscard]] std::optional<EntryLog::Place> wanted_start(const Core& core) const;
  // True if the append must be refused, because it begins after the wanted start.
  [[nodiscard]] bool is_skipped_by(const Core& core, const Message& append) const;
  // This member has accepted the leader's log up to here.
  void on_accepted(const Core& core, Index index);
  // `leader_commit` is from an append that this member has refused since the last heartbeat.
  void on_heartbeat(const Core& core, const Message& heartbeat, std::optional<Index> leader_commit);

  [[nodiscard]] bool is_founding() const { return founding_term_.has_value(); }
  void end_founding() { founding_term_.reset(); }

 private:
  friend class Fingerprint;

  [[nodiscard]] Index awaited_witness(const Core& core) const;

  Term compared_term_;                 // the last term whose leader has shown the witness
  std::optional<Term> founding_term_;  // while this member is founding: the term of its start
};

// A request for a read index that has had no response yet.
struct Question {
  SharedBytes context;
  Index commit;  // when this member asked
};

// Rule 3, for one leader.
class ReadGate {
 public:
  // Sends the question to the leader.
  static void ask(Core& core, MemberId leader, const SharedBytes& context);
  void on_response(Core& core, MemberId leader, const Message& response);
  // Opens the gate if the leader's log is known to match all committed entries.
  void on_match(Core& core, MemberId leader, Index match);
  void close() { is_open_ = false; }

 private:
  friend class Fingerprint;

  bool is_open_ = false;
  std::optional<Message> waiting_;  // the newest response that met the closed gate
};

}  // namespace quorate::raft
