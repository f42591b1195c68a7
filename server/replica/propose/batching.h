// Decides when the waiting commands are written to the WAL.
//
// Usually that is at the end of the turn. But a sync costs as much CPU time as several
// commands. So if many clients write and wait for their responses, they are served in two halves:
//
//   event loop:  responds to A, reads A | responds to B, reads B | responds to A, reads A
//   disk:        writes B               | writes A               | writes B
//
// With one group, the loop and the disk would take turns being idle. More groups would only add
// syncs.
#pragma once

#include <cstddef>

namespace quorate::replica {

// Thread: main.
class Batching {
 public:
  void write_began() { ++writes_under_way_; }
  // `writers`: the number of commands that wait for a response, those of this write included.
  void write_ended(std::size_t writers);

  // True if this many commands should be written at once, without waiting for the turn to end.
  [[nodiscard]] bool is_full(std::size_t commands) const;
  // True if a batch that is not full is written at the end of this turn. Otherwise a write is
  // under way, and its end brings another turn.
  [[nodiscard]] bool is_due() const { return writes_under_way_ == 0 || !has_many_writers(); }

 private:
  // True if the recent writers are enough for two halves.
  [[nodiscard]] bool has_many_writers() const;
  [[nodiscard]] std::size_t half() const;

  std::size_t writes_under_way_ = 0;
  std::size_t writes_ = 0;
  // The peak number of writers in this period and in the one before. A single sample would miss the
  // clients that are just reading their responses.
  std::size_t writers_ = 0;
  std::size_t writers_before_ = 0;
};

}  // namespace quorate::replica
