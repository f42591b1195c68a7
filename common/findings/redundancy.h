// Applies the definition of health (common/health.h) to what `status` has found. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/findings/cluster_state.h"

namespace quorate::findings {

using Voters = std::vector<const MemberState*>;

// Neither this command nor its peers reach it.
[[nodiscard]] bool is_missing(const MemberState& member);
// It responds, has a leader, and has failed no read.
[[nodiscard]] bool takes_part(const MemberState& member);
// Also true of a voter that only its peers reach.
[[nodiscard]] bool is_active(const MemberState& member);
[[nodiscard]] bool is_stalled(const MemberState& member);
// Nothing if that is unknown.
[[nodiscard]] std::optional<bool> can_dial(const MemberState& from, const MemberState& to);

// An unknown link counts as broken.
[[nodiscard]] bool can_lose_member(const Voters& voters);
// Leaves out the links of voters that are known to be out of service.
[[nodiscard]] bool has_unknown_links(const MemberState& from, const Voters& voters);

struct Survivor {
  std::optional<std::string> name{};  // nothing: the evidence is not enough
  std::string advice{};               // empty, or begins with a space
};

// The member to start with --force-new-cluster after the quorum is lost.
// Requires: a member responds.
[[nodiscard]] Survivor survivor_of(const ClusterState& state);

}  // namespace quorate::findings
