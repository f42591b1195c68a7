// The part of a node that outlives its roles: the term, the vote, the log, the configuration, and
// the way of all these to the disk and to the state machine.
//
//   log start <= applied <= applying <= commit  <= last     applying: handed to the caller
//                           applying <= durable <= last     durable: see pending_writes.h
//
// A received snapshot moves the start of the log, and `applied` and `durable` then catch up.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "server/raft/entry_log.h"
#include "server/raft/node.h"
#include "server/raft/pending_writes.h"
#include "server/raft/shared_log.h"

namespace quorate::raft {

// A moment, counted in ticks since the node started. The default has always passed.
using Deadline = Id<struct DeadlineTag>;

struct Core {
  Core(const Config& settings, Rng random, Restored restored);

  [[nodiscard]] Deadline after(std::uint32_t ticks) const { return Deadline{now.value() + ticks}; }
  [[nodiscard]] bool has_passed(Deadline deadline) const { return deadline <= now; }
  // In ticks. It is random, so that candidates seldom collide twice (Raft §5.2).
  [[nodiscard]] std::uint32_t draw_election_timeout();

  // The message leaves in this step. Its sender is this member, unless it names another.
  void send(Message&& message);
  // The message leaves once all changes up to the end of this step are durable. Votes and
  // acknowledgements are promises that must survive a crash (thesis §3.8).
  void promise(Message&& message);

  // Makes the entries a part of the log, and drops the own entries that they contradict (Raft
  // §5.3). Requires: the log agrees with their leader's up to them, and they contradict no
  // committed entry.
  void store(std::span<const Entry> entries);
  // Replaces the log and the configuration.
  void install(const SnapshotMeta& snapshot);
  void commit_to(Index index);

  void on_persisted(PersistId id);
  void on_applied(Index index);
  // Returns true if the configuration has changed.
  [[nodiscard]] bool on_conf_applied(const ConfApplied& event);

  // Ends a step: adds the write, the promises that may leave and the entries to apply to `actions`.
  void hand_out();

  [[nodiscard]] HardState hard_state() const { return {term, vote, commit}; }
  [[nodiscard]] bool is_installing() const {
    return applied < log.start_index() || writes.durable() < log.start_index();
  }
  // True if this member is a voter, and has applied each configuration that it knows as committed.
  [[nodiscard]] bool may_stand() const;

  struct Promise {
    PersistId write;  // the message waits for this one
    Message message;
  };

  const Config config;
  Rng rng;
  Deadline now;
  Deadline successor_expected;  // see Node::expects_leader()

  Term term;
  MemberId vote;
  Index commit;
  EntryLog log;
  ConfState conf;  // as of `applied`, or of a snapshot that is being installed
  SharedLog shared_log;
  std::deque<Question> questions;  // the oldest first; a response may come from a later leader

  PendingWrites writes;
  HardState saved;                               // as of the newest write, complete or not
  Index saved_index;                             // entries up to here are in such a write
  std::optional<SnapshotMeta> unsaved_snapshot;  // of this step
  bool must_save_commit = false;                 // of this step
  std::vector<Message> new_promises;             // of this step
  std::deque<Promise> promises;

  Index applying;
  Index applied;
  bool awaits_conf = false;  // the entry at `applying` is a conf change without a ConfApplied

  Actions actions;  // of this step

 private:
  void hand_out_write();
  void hold_promises();
  void hand_out_entries();
};

}  // namespace quorate::raft
