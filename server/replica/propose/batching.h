// Decides when the commands that wait become a write of the log.
//
// Usually that is at the end of the turn. But a sync costs as much processor time as several
// commands do. So many writers, each of which waits for its answer, are served in two halves:
//
//   event loop:  answers A, reads A | answers B, reads B | answers A, reads A
//   disk:        writes B           | writes A           | writes B
//
// One group would leave loop and disk idle in turn. More groups would only add syncs.
#pragma once

#include <cstddef>

namespace quorate::replica {

// Thread: main.
class Batching {
 public:
  void write_began() { ++writes_under_way_; }
  // `writers`: so many commands wait for their answers, those of this write included.
  void write_ended(std::size_t writers);

  // True if so many commands are written at once, in the middle of a turn.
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
  // The most writers in this period and in the one before. A single count would miss the clients
  // that are just reading their answers.
  std::size_t writers_ = 0;
  std::size_t writers_before_ = 0;
};

}  // namespace quorate::replica
