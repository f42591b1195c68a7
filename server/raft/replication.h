// Brings one follower's log up to the leader's (Raft §5.3, §7; thesis §10.2.2).
//
//               an acknowledgement that reaches the probe
//   Probing ------------------------------------------------> Streaming
//    ^ ^ | <-------------------------------------------------  |    ^
//    | | |           a refusal; a lost message                 |    | an acknowledgement
//    | | |                                                     |    | that the log continues
//    | | +---------> Snapshotting <----------------------------+    |
//    | +-------------+   |   the next entry is not stored any more  |
//    |  it was sent,     +------------------------------------------+
//    |  or has failed
//    +-- a refusal moves the probe back
//
// The on_*() functions only record facts. At the end of the step, due() decides from these facts
// what the follower gets. A probe is repeated only after a prompt, which comes with the heartbeats,
// so no disagreement with a follower can become a busy loop.
//
//   here           in the thesis (figure 3.1)
//   the match      matchIndex
//   the position   nextIndex - 1, which is the prevLogIndex of the next AppendEntries
//   a prompt       a reason to retry AppendEntries; the thesis retries after a timeout
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <variant>
#include <vector>

#include "server/raft/core.h"

namespace quorate::raft {

class Replication {
 public:
  // Begins with the guess that the follower lacks only the newest entry.
  Replication(const Core& core, MemberId follower);

  void on_acknowledged(const Core& core, Index index);
  void on_refused(const Core& core, const Message& refusal);
  void on_unreachable();
  void on_snapshot_reported(bool has_arrived);
  void on_fetched(const Fetched& fetched);
  // Messages that have had no response may be lost: ask the follower where it is.
  void prompt() { is_prompted_ = true; }

  // Sends all that is due. Only a follower that `is_active` is worth a snapshot.
  void send_due(Core& core, bool is_active);

  [[nodiscard]] MemberId follower() const { return follower_; }
  // The follower's log agrees with the leader's up to here, durably.
  [[nodiscard]] Index match() const { return match_; }
  // The next append begins after this index.
  [[nodiscard]] Index position() const { return position_; }
  [[nodiscard]] ProgressState state() const { return static_cast<ProgressState>(state_.index()); }

 private:
  friend class Fingerprint;

  // It is not known whether the follower has the entry at the position. One append finds out.
  struct Probing {
    bool is_waiting = false;  // for a response, or else for a prompt
  };
  // The entries between the match and the position are under way.
  struct Streaming {
    struct Batch {
      Index last;
      std::size_t bytes = 0;
    };
    std::deque<Batch> window{};  // the appends without an acknowledgement, the oldest first
    std::size_t window_bytes = 0;
    bool is_fetching = false;      // the entries after the position are being read from the disk
    std::vector<Entry> fetched{};  // and these have come
  };
  // A snapshot of the position is under way.
  struct Snapshotting {};

  enum class Due : std::uint8_t { nothing, empty_append, entries, fetched, fetch, snapshot };

  [[nodiscard]] Due due(const Core& core) const;
  [[nodiscard]] bool needs_snapshot(const Core& core) const;
  void send_append(Core& core, std::vector<Entry> entries);
  void fetch(Core& core);
  void send_snapshot(Core& core);
  void probe_at(Index position, Probing probing);

  MemberId follower_;
  Index match_;
  Index position_;
  Index told_commit_;         // the follower's commit index, if the last append arrives
  bool is_prompted_ = false;  // in this step
  std::variant<Probing, Streaming, Snapshotting> state_;  // in the order of ProgressState
};

}  // namespace quorate::raft
