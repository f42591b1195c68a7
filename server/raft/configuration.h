// A configuration is a list of voters and a list of learners. It changes by one member at a time,
// so a majority before a change and a majority after it have a voter in common (thesis §4.1).
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "server/raft/types.h"

namespace quorate::raft {

// No release of etcd or Quorate enters a joint configuration (thesis §4.3), but etcd's formats can
// describe one.
inline constexpr std::string_view kJointRefusal =
    "it has a joint configuration, which Quorate does not support. Finish that membership change "
    "first";
[[nodiscard]] bool is_joint(const ConfState& conf);

// Checks that the configuration is not joint, that its lists are sorted, and that it names each
// member once.
[[nodiscard]] Status check_conf(const ConfState& conf);
// Sorts the lists, as check_conf() requires.
[[nodiscard]] ConfState sorted(ConfState conf);
// Applies one change. Returns an error if no voter would be left.
[[nodiscard]] Result<ConfState> changed(ConfState conf, const ConfChange& change);

[[nodiscard]] bool is_voter(const ConfState& conf, MemberId id);
[[nodiscard]] bool is_member(const ConfState& conf, MemberId id);
[[nodiscard]] std::vector<MemberId> all_members(const ConfState& conf);  // sorted
[[nodiscard]] inline bool is_majority(const ConfState& conf, std::size_t voters) {
  return 2 * voters > conf.voters.size();
}

}  // namespace quorate::raft
