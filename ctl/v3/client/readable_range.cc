#include "ctl/v3/client/readable_range.h"

#include <algorithm>
#include <map>
#include <ostream>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/v3/client/key_range.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::v3 {
namespace {

using ReadableRanges = std::multimap<std::string, std::string>;  // from key to range_end

// A role that cannot be read adds nothing.
ReadableRanges readable_ranges(Client& client, const std::string& name, Deadline deadline) {
  pb::AuthUserGetRequest user_request;
  user_request.set_name(name);
  const auto user = client.call(rpc::kUserGet, user_request, deadline);
  if (!user) return {};
  ReadableRanges ranges;
  for (const std::string& role_name : user->roles()) {
    pb::AuthRoleGetRequest request;
    request.set_role(role_name);
    const auto role = client.call(rpc::kRoleGet, request, deadline);
    if (!role) continue;
    for (const authpb::Permission& each : role->perm()) {
      if (each.permtype() == authpb::Permission::WRITE) continue;
      ranges.emplace(each.key(), each.range_end().empty() ? each.key() + '\0' : each.range_end());
    }
  }
  return ranges;
}

bool cover_prefix(const ReadableRanges& ranges, const std::string& prefix) {
  std::string uncovered = prefix.empty() ? std::string(1, '\0') : prefix;
  for (const auto& [key, end] : ranges) {
    if (key > uncovered) break;
    if (end == kOpenRangeEnd) return true;
    uncovered = std::max(uncovered, end);
  }
  return !uncovered.starts_with(prefix);
}

}  // namespace

void warn_of_hidden_keys(Client& client, const std::string& prefix, Deadline deadline,
                         std::ostream& err) {
  // This names the caller, however it has logged in, unless it has the role root.
  const auto caller = client.call(rpc::kTimes, quoratepb::TimesRequest{}, deadline);
  if (!caller || caller->only_user().empty()) return;
  if (cover_prefix(readable_ranges(client, caller->only_user(), deadline), prefix)) return;
  err << fmt::format(
      "Warning: the user {} may not read all keys{}. Only readable keys are included.\n",
      go_quoted(caller->only_user()),
      prefix.empty() ? "" : " that begin with " + go_quoted(prefix));
}

}  // namespace quorate::ctl::v3
