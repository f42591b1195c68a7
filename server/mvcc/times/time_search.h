// The rule that leads from a time to a state, on a server and in its backups.
//
// The changes come in the order of the log, each with the time that a clock showed. If that clock
// was set back, it has passed the wanted time more than once:
//
//   revision   2      3      4      5      6
//   time       10:00  10:30  10:10  10:15  10:40
//
// The state of 10:20 is revision 2 by the first pass, and revision 5 by the second one. Nothing
// tells which clock was right, so the result has both bounds.
//
// A time that has not come yet is certainly wrong. Such a change was made at some time between its
// neighbours. So a clock that was hours ahead leaves only those moments unknown.
#pragma once

#include <algorithm>
#include <optional>

namespace quorate::mvcc {

// A State compares by its place in the log.
template <class State, class Time>
class TimeSearch {
 public:
  // `first` precedes all changes. Times after `present` are in the future.
  TimeSearch(Time wanted, Time present, State first)
      : wanted_{wanted}, present_{present}, earliest_{first} {}

  // A change has led from `before` to `after`. Requires: it follows the changes that were added.
  void add_change(const State& before, const State& after, Time time) {
    if (time > present_) return;
    if (time > wanted_) {
      if (!first_pass_) first_pass_ = before;
      if (!last_pass_) last_pass_ = before;
      return;
    }
    last_pass_.reset();
    if (!first_pass_) earliest_ = after;
  }
  // The state existed by `time`, and may be much older. Requires: its changes were added.
  void add_mark(const State& state, Time time) {
    if (time > wanted_ || (first_pass_ && *first_pass_ < state)) return;
    earliest_ = std::max(earliest_, state);
  }

  // The state at the wanted time lies between these two.
  [[nodiscard]] State earliest() const { return earliest_; }
  [[nodiscard]] State latest(const State& newest) const { return last_pass_.value_or(newest); }
  // The state before the first change with a later time.
  [[nodiscard]] const std::optional<State>& first_pass() const { return first_pass_; }

 private:
  Time wanted_;
  Time present_;
  State earliest_;
  std::optional<State> first_pass_;
  std::optional<State> last_pass_;
};

}  // namespace quorate::mvcc
