// The end of the log that stays in the WAL when all earlier entries are erased. It begins with the
// witness: the newest entry with data.
//
// In a new term, a follower asks its leader for that entry (server/raft/shared_log.h). A leader
// that had restarted without it would send a snapshot to a follower that lacks nothing.
//
// The witness holds no value that was deleted and compacted: the compaction would be a later entry.
#pragma once

#include <algorithm>
#include <optional>
#include <span>
#include <vector>

#include "server/raft/node.h"

namespace quorate::wal {

class Witness {
 public:
  // The entries now end the log. `previous` is the term of the entry before them, if they were
  // appended, and nothing if they overwrite others.
  void follow(std::optional<Term> previous, std::span<const raft::Entry> entries) {
    if (!previous) forget();
    const auto end = std::find_if(entries.rbegin(), entries.rend(), [](const raft::Entry& each) {
                       return !each.data.empty();
                     }).base();
    if (const auto count = static_cast<std::size_t>(end - entries.begin()); count > 0) {
      forget();
      previous_ = count > 1 ? entries[count - 2].term : previous;
      entries = entries.subspan(count - 1);
    }
    if (previous_) entries_.insert(entries_.end(), entries.begin(), entries.end());
  }

  void forget() {
    previous_.reset();
    entries_.clear();
  }

  // Nothing if the witness is unknown.
  [[nodiscard]] std::optional<Index> index() const {
    return previous_ ? std::optional{entries_.front().index} : std::nullopt;
  }

  // Starts the WAL anew before the witness, and repeats the entries from there. The record names no
  // members: a start takes them from the backend. Requires: index().
  [[nodiscard]] raft::Persist batch() const {
    raft::Persist batch;
    batch.snapshot = raft::SnapshotMeta{entries_.front().index.prev(), previous_.value(), {}};
    batch.entries = entries_;
    return batch;
  }

 private:
  std::optional<Term> previous_;  // of the entry before `entries_`; nothing while that is empty
  std::vector<raft::Entry> entries_;
};

}  // namespace quorate::wal
