// quoratepb.Inspect: Quorate's own calls, which show what is in the store and how a member does.
#pragma once

#include <string_view>

#include "server/v3/rpc/method.h"

namespace quorate::v3 {

inline constexpr std::string_view kInspectService = "quoratepb.Inspect";

void inspect_list(Services& services, const CallPtr& call, std::string_view message);
void inspect_usage(Services& services, const CallPtr& call, std::string_view message);
void inspect_history(Services& services, const CallPtr& call, std::string_view message);
void inspect_overview(Services& services, const CallPtr& call, std::string_view message);
void inspect_activity(Services& services, const CallPtr& call, std::string_view message);

// Overview responds while the member starts, and waits for no other member.
[[nodiscard]] inline bool is_overview(const Method& method) {
  return method.handle == inspect_overview;
}

// Counts a request among the busiest prefixes and clients. Requires: Inspection::activity is set.
void count_activity(Services& services, const Method& method, const Call& call,
                    std::string_view message);

}  // namespace quorate::v3
