// What the state of a cluster means: what is wrong, and what to do. Pure.
//
// `quoratectl status` judges what all members have told it. For its console, a member judges what
// it knows itself; it is then the viewer. A fact that is unknown gives no finding.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/findings/cluster_state.h"

namespace quorate::findings {

// The values are the exit statuses of `status`.
enum class Health : std::uint8_t { healthy = 0, warning = 1, failing = 2 };

// Its texts are safe for a terminal.
struct Finding {
  Health health = Health::healthy;  // healthy: only a remark
  std::string kind;                 // for scripts: "no-leader"
  std::string problem;
  std::string advice;
};

struct Diagnosis {
  Health health = Health::healthy;
  std::string headline;
  std::vector<Finding> findings;        // the worst first
  std::optional<bool> can_lose_member;  // any one, right now; nothing if that is unknown
  std::optional<std::string> survivor;  // without a quorum: the name of the member to force
};

inline constexpr std::int64_t kCertificateDays = 30;

// Warns of certificates that end within `certificate_days`.
[[nodiscard]] Diagnosis judge(const ClusterState& state, std::int64_t certificate_days);

// "healthy", "warning" or "failing"
[[nodiscard]] const char* health_name(Health health);
// "remark", "warning" or "failing"
[[nodiscard]] const char* level_name(const Finding& finding);
// "leader", "follower", "learner", "read replica", "starting", "no leader", "unreachable" or
// "not started".
[[nodiscard]] std::string role_of(const MemberState& member);
// 0 to 1, or more; 0 without a quota.
[[nodiscard]] double quota_share(const MemberState& member);
// A learner of Quorate refuses only its own clients.
[[nodiscard]] bool can_raise_nospace(const MemberState& member);
// The member that is closest to raising NOSPACE; null if none responds.
[[nodiscard]] const MemberState* fullest_of(const ClusterState& state);
// "a", "a and b", "a, b and c". Requires: a name.
[[nodiscard]] std::string listed(std::vector<std::string> names, const char* word = "and");
// "expires in 3 days", "expired 2 hours ago"
[[nodiscard]] std::string ending_text(std::int64_t seconds_left);

}  // namespace quorate::findings
