#include "ctl/v3/commands/endpoint_list.h"

#include "common/client/errors.h"
#include "ctl/shell/text/shown.h"

namespace quorate::ctl::v3 {

Outcome<std::vector<std::string>> endpoints_of(Context& context, Scope scope) {
  if (scope == Scope::given) return context.flags().endpoints;
  const auto client = context.connect();
  if (!client) return client.error();
  pb::MemberListRequest request;
  request.set_linearizable(true);
  const auto members = (*client)->call(rpc::kMemberList, request, context.deadline());
  if (!members) {
    return Failure{
        kExitError, "--cluster cannot list the members: " + error_text(members.error()), {}};
  }
  std::vector<std::string> endpoints;
  for (const pb::Member& member : members->members()) {
    for (const std::string& url : member.clienturls()) endpoints.push_back(without_password(url));
  }
  return endpoints;
}

bool is_of_one_member(const Failure& failure) {
  return failure.status == kExitBadConnection && client::may_lack_quorum(failure.text);
}

}  // namespace quorate::ctl::v3
