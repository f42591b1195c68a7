// Connects the replica to the watch hub, which gets the rows of every applied command.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "server/replica/core/core.h"
#include "server/replica/read/watch_history.h"
#include "server/watch/hub.h"

namespace quorate::replica {

// Thread: main.
class Watches {
 public:
  Watches(const Core& core, Reads& reads, TaskPort& tasks, Rng rng);

  // The stream sends its responses at the ends of turns. `port` must outlive the stream.
  [[nodiscard]] std::unique_ptr<watch::WatchStream> open(watch::StreamPort& port);
  [[nodiscard]] const watch::Hub& hub() const { return hub_; }

  // ---- For the other parts of the replica

  // A command was applied. Its rows are those of the backend's batch from `first_row` on.
  void applied(std::size_t first_row);
  // The state was replaced.
  void restored();
  // Calls `begin` once a compaction at `at` may drop its rows: see Hub::needs_history(). That may
  // be inside the call. Requires: no other compaction waits.
  void before_compaction(Revision at, Callback<void()> begin);
  // Ends that wait now, if there is one.
  void release_compaction();
  void end_turn();

 private:
  struct WaitingCompaction {
    Revision at;
    Clock::Steady deadline;
    Callback<void()> begin;
  };

  [[nodiscard]] bool timed_flush();
  void check_compaction();

  Core core_;
  TaskPort& tasks_;
  WatchHistory history_;
  watch::Hub hub_;
  std::optional<WaitingCompaction> compaction_;
  std::uint64_t events_timed_ = 0;
};

}  // namespace quorate::replica
