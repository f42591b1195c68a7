// Decides when a member that has just started may tell its orchestrator to go on with the next one.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "common/health.h"

namespace quorate::membership {

// Empty if this member may pass; otherwise the reason. Requires: this member votes and serves.
//
// It passes if the cluster can lose a member. One or two voters never can, so they must all be
// linked.
//
// An orchestrator also sends clients only to members that pass. So if a linked quorum serves but
// all of it is held, as after a restart beside a dead voter, this member passes too.
[[nodiscard]] std::string why_hold_rollout(std::span<const VoterLink> others,
                                           DiskState own_disk = DiskState::writable);

// How far a member has come with this decision. Once it has passed, it does not decide again: the
// loss of one member must not take the others away from their clients.
enum class RolloutCheck : std::uint8_t { unasked, held, passed };

}  // namespace quorate::membership
