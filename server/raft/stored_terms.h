// The terms of the entries that have left the memory, but are still on the disk.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>

#include "server/raft/types.h"

namespace quorate::raft {

class StoredTerms {
 public:
  // Consecutive entries of one term.
  struct Run {
    Index first;
    Index last;
    Term term;
  };

  // The run that holds this index.
  [[nodiscard]] std::optional<Run> find(Index index) const {
    const auto found = std::ranges::lower_bound(runs_, index, {}, &Run::last);
    return found != runs_.end() && found->first <= index ? std::optional{*found} : std::nullopt;
  }
  [[nodiscard]] std::optional<Index> first() const {
    return runs_.empty() ? std::nullopt : std::optional{runs_.front().first};
  }
  // The first entry of a later term.
  [[nodiscard]] std::optional<Index> first_after(Term term) const {
    const auto found = std::ranges::upper_bound(runs_, term, {}, &Run::term);
    return found == runs_.end() ? std::nullopt : std::optional{found->first};
  }

  // Requires: no later index was added. After a gap, call forget_before(index).
  void add(Index index, Term term) {
    if (runs_.empty() || runs_.back().term != term) runs_.push_back({index, index, term});
    runs_.back().last = index;
  }
  void forget_before(Index index) {
    while (!runs_.empty() && runs_.front().last < index) runs_.pop_front();
    if (!runs_.empty()) runs_.front().first = std::max(runs_.front().first, index);
  }
  void clear() { runs_.clear(); }

 private:
  std::deque<Run> runs_;
};

}  // namespace quorate::raft
