// The invariants of a node, which tests check after every step.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "server/raft/node.h"

namespace quorate::raft {

// Use one instance for each node, and a new one after a restart: some invariants compare the state
// with that of the previous step.
class Invariants {
 public:
  // Describes the first invariant that is broken, if any.
  [[nodiscard]] std::optional<std::string> broken(const Node& node);

 private:
  struct Before {
    HardState hard_state;
    Index applied;
    MemberId leader;  // the last one known in this term
  };

  // Each function returns the text of a broken invariant, or null.
  using State = Node::State;
  static const char* broken_order(const State& state);
  static const char* broken_log(const State& state);
  static const char* broken_role(const State& state);
  static const char* broken_leader(const State& state);
  static const char* broken_progress(const State& state);
  static const char* broken_writes(const State& state);
  static const char* broken_change(const Before& before, const State& state);

  std::optional<Before> before_;
};

}  // namespace quorate::raft
