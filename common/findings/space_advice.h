// What `status` advises when the store nears or reaches its quota. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/findings/cluster_state.h"
#include "common/findings/diagnosis.h"

namespace quorate::findings {

// From this share of its quota on, a member is nearly full.
inline constexpr double kQuotaShareMax = 0.8;

// True if the alarm NOSPACE would not return at once after `alarm disarm`.
[[nodiscard]] bool has_space_again(const MemberState& fullest);

// Names a member that has raised NOSPACE although the data fits the quota of a voter.
[[nodiscard]] std::optional<Finding> small_quota_alarm(const ClusterState& state);

// For the alarm NOSPACE, while the store is still full.
[[nodiscard]] std::string full_store_advice(const ClusterState& state);

// For a member that is close to its quota. Nothing if the cluster frees space by itself.
[[nodiscard]] std::optional<std::string> nearly_full_advice(const ClusterState& state,
                                                            const MemberState& fullest);

[[nodiscard]] std::string full_disk_advice(const MemberState& member);

// Names what prevents a member's repack, what bounds its history if that is not the quota, the
// backends that it has moved aside, and a learner that fills a smaller quota than the voters'.
void add_space_findings(const ClusterState& state, std::vector<Finding>& findings);

}  // namespace quorate::findings
