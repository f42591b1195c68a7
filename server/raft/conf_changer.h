// Computes the configuration that results from a change, or refuses the change. One change applies
// directly; several go through a joint configuration (thesis §4.1, §4.3).
#pragma once

#include <cstdint>
#include <span>

#include "common/result.h"
#include "server/raft/types.h"

namespace quorate::raft {

// Checks that the lists are sorted and have no duplicates, that no member has two roles, and that
// learners_next and auto_leave occur only in a joint configuration.
[[nodiscard]] Status check_conf(const ConfState& conf);
// Sorts each list of members, as check_conf() requires.
[[nodiscard]] ConfState sorted(ConfState conf);
[[nodiscard]] bool is_joint(const ConfState& conf);
// Voters of either half, sorted.
[[nodiscard]] std::vector<MemberId> all_voters(const ConfState& conf);
// The voters of both halves and learners, sorted.
[[nodiscard]] std::vector<MemberId> all_members(const ConfState& conf);
// True for a change that was refused when it was applied: all its member ids are 0.
[[nodiscard]] bool is_refused(const ConfChange& change);

class ConfChanger {
 public:
  enum class Leave : std::uint8_t { automatically, when_asked };

  // Requires: check_conf(conf).
  explicit ConfChanger(ConfState conf);

  // Chooses a method as etcd does. An empty change leaves the joint configuration. A single change
  // is simple. Several changes, or a joint transition, enter a joint configuration. A refused
  // change has no effect.
  [[nodiscard]] Result<ConfState> change(const ConfChange& change) const;

  // Adds or removes at most one voter.
  [[nodiscard]] Result<ConfState> simple(std::span<const ConfChangeSingle> changes) const;
  [[nodiscard]] Result<ConfState> enter_joint(std::span<const ConfChangeSingle> changes,
                                              Leave leave) const;
  [[nodiscard]] Result<ConfState> leave_joint() const;

 private:
  ConfState conf_;
};

}  // namespace quorate::raft
