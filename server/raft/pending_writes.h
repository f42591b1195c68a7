// Tracks which part of the log is durable while writes are in flight and entries get replaced.
//
// A completed write makes the log durable up to the write's last index, but only for entries that
// have not been replaced since. Entry 12 may be written, replaced under a newer term, and then come
// back with its old term: the completion of the first write says nothing about the third. So when
// entries are cut from the log, no write in flight counts for them any more.
#pragma once

#include <deque>
#include <optional>

#include "server/raft/node.h"

namespace quorate::raft {

class PendingWrites {
 public:
  // The arguments describe the log on disk at the start.
  PendingWrites(Index durable, const HardState& hard_state);

  // Records a write that makes the log durable up to `last`. Returns the write's id.
  PersistId begin(Index last, const std::optional<HardState>& hard_state);
  // Entries after `last` have left the log; others may take their place.
  void cut_after(Index last);
  // This write and all before it are done. Requires: it was begun; completions come in order.
  void complete(PersistId id);

  // Entries of the present log up to here are on the disk.
  [[nodiscard]] Index durable() const { return durable_; }
  [[nodiscard]] const HardState& hard_state() const { return hard_state_; }
  [[nodiscard]] PersistId newest() const { return newest_; }
  [[nodiscard]] PersistId completed() const { return completed_; }

 private:
  friend class Fingerprint;

  struct Write {
    Index last;
    std::optional<HardState> hard_state;
  };

  Index durable_;
  HardState hard_state_;  // as of the newest write that is complete
  PersistId newest_;
  PersistId completed_;
  std::deque<Write> writes_;  // completed_ + 1 up to newest_
};

}  // namespace quorate::raft
