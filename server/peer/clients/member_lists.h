// What other members say of their cluster, asked for before this one takes part in it.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/client.h"
#include "common/text/url.h"
#include "server/membership/running_cluster.h"

namespace quorate::peer {

// All of these addresses are asked at the same time. The answers that have come when the time is
// over, or when there are enough. Blocks; for the start of the process.
struct Question {
  std::vector<Url> urls;
  http::ClientOptions options;
  std::chrono::nanoseconds timeout;
  std::size_t enough = std::numeric_limits<std::size_t>::max();
  std::function<void(const Url&, const Error&)> failed{};  // for each URL that gives no response
};
using MemberList = membership::RunningCluster;
// The body of such an answer; nothing when it is malformed.
[[nodiscard]] std::optional<std::vector<membership::Member>> parse_members(std::string_view json);
[[nodiscard]] std::vector<MemberList> ask_for_members(const Question& question);
// What they say is the version of their cluster: "3.5.0", or "not_decided".
[[nodiscard]] std::vector<std::string> ask_for_cluster_versions(const Question& question);

// True when one of them knows this member as one that has run. Its disk was wiped then, and with it
// what it had promised: were it to begin anew, entries that a majority had acknowledged could get
// lost.
[[nodiscard]] bool has_run_before(MemberId member, const std::vector<MemberList>& lists);

}  // namespace quorate::peer
