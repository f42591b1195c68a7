// Decides which applied entries stay for followers that lack them, and releases the others.
//
//   stored start ............. start ................. applied
//   ^ on the disk, in the WAL ^ ^ in memory as well ^
//
// Every member keeps the newest entries in memory. A leader keeps older ones for two kinds of
// follower:
//
// - An active follower lags briefly, or is receiving a snapshot. Without its next entries it would
//   need another snapshot, so they may take memory and half of the free disk space.
// - A silent follower may never return. Its entries take only spare disk space, for a limited time,
//   and only while their replay would be quicker than a snapshot.
#pragma once

#include <cstdint>
#include <deque>
#include <map>

#include "server/replica/core/core.h"

namespace quorate::replica {

// Thread: main.
class LogRetention {
 public:
  struct Store {
    Index durable;            // the backend durably holds the entries up to here
    std::uint64_t bytes = 0;  // what a snapshot would hold
    bool is_short_of_space = false;
  };

  // The arguments must outlive this object.
  LogRetention(const Core& core, LogPort& wal) : core_{core}, wal_{wal} {}

  // Call for each batch of applied entries, in order. `bytes` is the size of the entries or of
  // their rows, whichever is larger: a short entry can make large rows.
  void add(const BackendBatch& batch, std::size_t bytes);
  // Call at each tick, and before Raft learns that a snapshot transfer has ended.
  void track_followers();
  // Drops the entries that nobody needs, from the memory and from the WAL.
  void release(const Store& store);

 private:
  using Peer = raft::Node::PeerProgress;
  struct Follower {
    Index match;
    std::uint64_t bytes_at_match = 0;  // `written_bytes_` when `match` was first seen
    std::uint64_t active_tick = 0;     // when it was last active, or this member began to lead
    bool catches_up = false;           // after a snapshot
  };
  struct Batch {
    Index last;
    std::uint64_t replay_cost_before = 0;  // of all earlier batches
  };
  // The indexes before the first entries that followers lack.
  struct Needed {
    Index by_active;
    Index by_silent;
  };

  [[nodiscard]] Needed find_needed(const Store& store);
  [[nodiscard]] Follower& follow(const Peer& peer);
  [[nodiscard]] bool is_stuck(const Follower& follower, const Store& store) const;
  [[nodiscard]] bool is_awaited(const Peer& peer, const Follower& follower,
                                const Store& store) const;
  [[nodiscard]] std::uint64_t replay_cost_after(Index index) const;
  [[nodiscard]] Index start_in_memory(Index needed) const;
  void trim(const Store& store);
  [[nodiscard]] bool is_alone() const { return core_.state.members().size() <= 1; }

  Core core_;
  LogPort& wal_;
  std::map<MemberId, Follower> followers_;  // empty unless this member leads
  std::deque<Batch> batches_;               // those with stored entries, the oldest first
  std::uint64_t written_bytes_ = 0;         // of all batches so far
  std::uint64_t replay_cost_ = 0;           // likewise
};

}  // namespace quorate::replica
