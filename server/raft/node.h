// Raft as a deterministic state machine: an event goes in, actions come out. The same state and
// event give exactly the same actions. It uses no clock, socket, file, thread or hash order.
//
//            Tick, Received, Proposed, ...          the caller carries these out
//   caller ------------------------------> Node -------------------------------> disk
//      ^                                                                          peers
//      +---------------- Persisted, Applied, Unreachable <------------------------ state
//
// state.h shows how the parts of a node fit together.
// Source: Ongaro's thesis; the wire behaviour is that of etcd, whose members may be our peers.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "common/result.h"
#include "common/rng.h"
#include "server/raft/types.h"

namespace quorate::raft {

struct Config {
  MemberId id{};
  std::uint32_t election_ticks = 10;  // the timeout is random, from this to twice this
  std::uint32_t heartbeat_ticks = 1;
  bool pre_vote = true;
  bool check_quorum = true;
  bool has_failover = false;             // see failover.h; without it, elections are etcd's
  bool sends_snapshot_to_empty = false;  // a follower without entries never gets the whole log
  std::size_t append_bytes_max = std::size_t{1} << 20;  // entries of one message, at least one
  std::uint32_t inflight_messages_max = 512;            // unacknowledged appends per follower
  // The same limit for their entries. At a round trip of 200 ms, it allows 335 MB/s.
  std::size_t inflight_bytes_max = std::size_t{64} << 20;
  // Limits the size of uncommitted proposals, and so the log's memory. Further ones are dropped.
  std::size_t uncommitted_bytes_max = std::size_t{1} << 30;
  // The lowest term in which this member stands in a restored cluster's first election.
  Term restored_term{};
};

// The state that a member reads from its disk at the start. Empty for a member that never ran.
struct Restored {
  HardState hard_state{};        // its commit is raised to `applied` when it is older
  Index start_index{};           // the entry before `entries`; 0 = nothing is compacted
  Term start_term{};             // the term of that entry
  std::vector<Entry> entries{};  // start_index + 1 and on, without gaps
  Index applied{};               // the backend holds this much; start_index <= applied
  ConfState conf{};              // as of `applied`
  // The log holds only the entries that this member wrote itself to found the cluster. See
  // Node::is_founding().
  bool is_founding = false;
};

// Numbers the requested writes, from 1 and without gaps; they complete in this order.
using PersistId = Id<struct PersistTag>;

struct Proposal {
  EntryType type = EntryType::normal;
  SharedBytes data;
};

// ---- Events

struct Tick {  // one unit of time has passed
  // If false, this member seeks no votes. Its loyalty to a silent leader still ends in time.
  bool may_campaign = true;
};
struct Received {
  Message message;
};
struct Proposed {
  std::vector<Proposal> proposals;  // all or none enter the log
};
// Asks for an index that, once applied, makes a local read linearizable (thesis §6.4).
struct ReadAsked {
  SharedBytes context;  // comes back in ReadReady
};
struct Persisted {  // this write and all before it are durable
  PersistId id;
};
struct Applied {  // the state machine has applied all entries up to here, or this snapshot
  Index index;
};
// The state machine has applied the conf change at this index and all entries before it. If it
// refused the change, the member in `change` is 0. The node hands out no later entry until
// this event arrives. Requires: can_apply(change).
struct ConfApplied {
  Index index;
  ConfChange change;
  bool may_leader_be_etcd = false;
};
struct Compacted {  // the log may drop the entries up to here, which must be applied
  Index index;
  std::optional<Index> stored_after{};  // the caller can still fetch the entries after this one
};
struct Fetched {  // the response to a Fetch
  MemberId peer;
  Index first;
  std::vector<Entry> entries;  // none: the disk no longer has them
};
struct Campaign {};  // stand for election now, if allowed to
struct TransferAsked {
  MemberId to;
};
struct Unreachable {  // a message to this peer was lost
  MemberId peer;
};
// The process of this peer seems to have ended. The report may be false, and may be repeated.
// Nobody stands for the unknown leader before this node's start: all voters seem to have restarted.
struct PeerGone {
  MemberId peer;
};
struct SnapshotReported {  // the snapshot for this peer arrived, or did not
  MemberId peer;
  bool arrived = false;
};

using Event =
    std::variant<Tick, Received, Proposed, ReadAsked, Persisted, Applied, ConfApplied, Compacted,
                 Fetched, Campaign, TransferAsked, Unreachable, PeerGone, SnapshotReported>;

// ---- Actions

enum class Role : std::uint8_t { follower, pre_candidate, candidate, leader };

struct SoftState {
  MemberId leader;  // nobody while unknown
  Role role = Role::follower;

  friend bool operator==(const SoftState&, const SoftState&) = default;
};

// The caller makes this durable as one unit, then reports Persisted{id}. Writes complete in order.
// Until then the node holds back the messages that depend on the write (votes, acknowledgements). A
// snapshot's data must be durable before its message is passed to the node.
struct Persist {
  PersistId id;
  std::optional<HardState> hard_state;   // replaces the one before
  std::optional<SnapshotMeta> snapshot;  // received from the leader: the log starts anew after it
  std::vector<Entry> entries;            // an index at or below the last one cuts the log there
};

// Asks for compacted entries that a follower lacks: from `first` on, as many as fit, but at least
// one.
struct Fetch {
  MemberId peer;
  Index first;
  Index last;
  Term term;  // of all of them
  std::size_t bytes_max = 0;
};

struct ReadReady {
  SharedBytes context;
  Index index;  // serve the read once this is applied
};

// The leader's message contradicts what this member has promised. Raft cannot cause that; a disk or
// an operator can. The member must stop, or entries could get lost for the whole cluster.
enum class LogConflict : std::uint8_t {
  lost_entries,    // this member has acknowledged entries that it no longer holds
  foreign_entries  // the leader has another entry in the place of one that is committed here
};

struct Actions {
  std::optional<Persist> persist;
  std::vector<Message> send;  // may leave at once: nothing here waits for the disk
  // Entries that are committed and locally durable, in order, each exactly once. A conf change
  // comes last, and later entries wait for ConfApplied. Entries after a snapshot wait for Applied
  // with the snapshot's index.
  std::vector<Entry> apply;
  std::vector<ReadReady> reads;
  std::vector<Fetch> fetches;
  std::optional<SoftState> soft_state;  // set when it changed
  bool proposals_dropped = false;       // the Proposed event of this step was dropped
  // Local reads that will get no index: there is no leader, this member lost its leadership, or too
  // many reads wait. A read that was forwarded to the leader may be lost silently, so the caller
  // needs a deadline.
  std::vector<SharedBytes> reads_dropped;
  std::optional<LogConflict> conflict;  // the message was not acknowledged
};

class Node {
 public:
  // Requires: restored is consistent (entries follow the snapshot, applied within them).
  Node(const Config& config, Rng rng, Restored restored);
  ~Node();
  Node(Node&&) noexcept;
  Node& operator=(Node&&) noexcept;

  [[nodiscard]] Actions step(const Event& event);
  // As step(Proposed), but moves the payloads instead of copying them.
  [[nodiscard]] Actions propose(std::vector<Proposal> proposals);

  [[nodiscard]] MemberId id() const;
  [[nodiscard]] Term term() const;
  [[nodiscard]] MemberId leader() const;  // nobody while unknown
  // True if leader() seems to be gone or is silent, so that messages to it would be lost.
  [[nodiscard]] bool suspects_leader() const;
  // True for the first ticks of an election that replaces a known leader.
  [[nodiscard]] bool expects_leader() const;
  // True for a leader whose voters may not have waited for an election timeout.
  [[nodiscard]] bool was_elected_early() const;
  [[nodiscard]] Role role() const;
  [[nodiscard]] HardState hard_state() const;
  [[nodiscard]] const ConfState& conf_state() const;
  [[nodiscard]] Index first_index() const;   // oldest entry still held
  [[nodiscard]] Index stored_start() const;  // the entries after it are held, or can be fetched
  [[nodiscard]] Index last_index() const;
  // See EntryLog::bytes() and EntryLog::before_last_bytes().
  [[nodiscard]] std::size_t log_bytes() const;
  [[nodiscard]] Index before_last_bytes(std::size_t bytes_max) const;
  [[nodiscard]] Index commit_index() const;
  [[nodiscard]] Index applied_index() const;
  [[nodiscard]] std::optional<Term> term_of(Index index) const;
  [[nodiscard]] MemberId transferring_to() const;  // nobody when no transfer is under way
  // True until a leader has shown that its log begins with the same founding entries. Equal indexes
  // and terms do not show that: a cluster that was restored from a snapshot begins at the same
  // index and term, but with data. So a founding member asks for the log from its first entry. A
  // leader that has no such entry sends a snapshot.
  [[nodiscard]] bool is_founding() const;
  // Returns an error if the change cannot be applied to the current configuration.
  [[nodiscard]] Status can_apply(const ConfChange& change) const;

  // A peer's progress as the leader knows it, for status reports and the promotion of learners.
  struct PeerProgress {
    MemberId id;
    Index match;
    Index next;
    ProgressState state = ProgressState::probe;
    bool is_learner = false;
    bool recently_active = false;
  };
  [[nodiscard]] std::vector<PeerProgress> progress() const;  // empty unless leader; by id

  void dump(std::ostream& out) const;

 private:
  struct State;
  friend class Invariants;   // looks inside, in tests, after every step
  friend class Fingerprint;  // copies and hashes the state for tests/sim/explorer
  std::unique_ptr<State> state_;
};

}  // namespace quorate::raft
