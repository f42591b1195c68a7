// Decides when a member that has just started may tell its orchestrator to go on with the next one.
//
// A member serves as soon as one side of each link can dial the other. That is not enough to lose
// the next member. Say that b and c have returned with new addresses, and DNS still has their old
// ones. Both dial a, so both serve. But neither reaches the other, so the quorum ends with a.
#pragma once

#include <cstdint>
#include <span>
#include <string>

namespace quorate::membership {

// What this member has just found out about another voter.
struct VoterLink {
  std::string name;
  bool responds = false;  // to a request that this member has just sent to its peer URL
  bool dials_me = false;  // it has a stream open to this member's peer URL
  bool is_fit = false;    // it serves, has caught up, and has intact data
  bool is_held = false;   // it waits for this same decision, so it gets no clients
};

// Empty if this member may pass; otherwise the reason. Requires: this member votes and serves.
//
// It passes if it is linked in both directions with enough voters to keep a quorum without any one
// of them, and no other link works in only one direction. One or two voters cannot lose a member,
// so they must all be linked.
//
// An orchestrator also sends clients only to members that pass. So if a linked quorum serves but
// all of it is held, as after a restart beside a dead voter, this member passes too.
[[nodiscard]] std::string why_hold_rollout(std::span<const VoterLink> others);

// How far a member has come with this decision. Once it has passed, it does not decide again: the
// loss of one member must not take the others away from their clients.
enum class RolloutCheck : std::uint8_t { unasked, held, passed };

}  // namespace quorate::membership
