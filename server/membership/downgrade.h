// A downgrade of the cluster that an operator has begun: members of an older version may join.
//
// Stored as JSON, as in etcd's files: {"target-version":"3.4.0","enabled":true}
#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace quorate::membership {

struct Downgrade {
  bool is_enabled = false;
  std::string target;  // "3.4.0"; empty when there is none

  friend bool operator==(const Downgrade&, const Downgrade&) = default;
};

[[nodiscard]] std::string to_json(const Downgrade& downgrade);
[[nodiscard]] Result<Downgrade> parse_downgrade(std::string_view json);

// Accepts "3.4" and "3.4.1", the latter also with a suffix after '-' or '+'. Returns major and
// minor with a patch of zero: "3.4.0". Anything else gives etcd's error.
[[nodiscard]] Result<std::string> downgrade_target(std::string_view version);
// The only version to which a cluster can be downgraded: "3.5.0" gives "3.4.0".
[[nodiscard]] std::string allowed_downgrade(std::string_view cluster_version);

}  // namespace quorate::membership
