// Limits how many reads of cold rows or of many rows are under way. Their rows count against no
// budget until they are delivered, and too many at once would delay all other requests.
#pragma once

#include <cstddef>
#include <deque>
#include <utility>

#include "common/callback.h"

namespace quorate::replica {

// Thread: main. The gate must outlive the reads.
class ReadGate {
 public:
  explicit ReadGate(std::size_t reads_max) : reads_max_{reads_max} {}

  // Runs `read` now, or in order once other reads have left. `read` may call leave() at once.
  void enter(Callback<void()> read) {
    waiting_.push_back(std::move(read));
    let_in();
  }
  // Call when a read that entered has got its rows.
  void leave() {
    --reads_;
    let_in();
  }

 private:
  // Does not recurse: thousands of reads that leave at once would overflow the stack.
  void let_in() {
    if (std::exchange(is_letting_in_, true)) return;
    while (reads_ < reads_max_ && !waiting_.empty()) {
      Callback<void()> next = std::move(waiting_.front());
      waiting_.pop_front();
      ++reads_;
      next();
    }
    is_letting_in_ = false;
  }

  std::size_t reads_max_;
  std::size_t reads_ = 0;
  bool is_letting_in_ = false;
  std::deque<Callback<void()>> waiting_;
};

}  // namespace quorate::replica
