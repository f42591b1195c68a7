#include "ctl/v3/members/adding.h"

#include <ostream>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/client/errors.h"
#include "common/text/shell_word.h"
#include "ctl/v3/members/contacts.h"

namespace quorate::ctl::v3 {
namespace {

constexpr const char* kMark = "quorate-auto-promote";

// Every server refuses an empty request. One that knows the mark complains about the mark, and any
// other about the missing URLs.
Outcome<bool> knows_mark(Client& client, Deadline deadline) {
  const auto refusal = add_with_mark(client, {}, deadline);
  if (refusal) return false;
  const Error& error = refusal.error();
  if (error.code != Code::invalid_argument || client::is_about_login(error.message)) {
    return Failure{kExitError, error_text(error)};
  }
  return error.message.starts_with(kMark);
}

}  // namespace

Result<pb::MemberAddResponse> add_with_mark(Client& client, const pb::MemberAddRequest& request,
                                            Deadline deadline) {
  return client.call(rpc::kMemberAdd, request, deadline, {{kMark, "true"}});
}

Outcome<pb::MemberAddResponse> add_auto_promoted(Context& context,
                                                 const pb::MemberAddRequest& request) {
  const auto config = context.client_config();
  if (!config) return config.error();
  Contacts contacts{context, *config};
  const auto list = contacts.look();
  if (!list) return list.error();
  for (const pb::Member& member : list->members()) {
    const Contacts::Contact* const contact = contacts.find(member.id());
    if (contact == nullptr || member.islearner()) continue;
    const auto knows = knows_mark(*contact->client, context.deadline());
    if (!knows) return knows.error();
    if (*knows) continue;
    return Failure{kExitError,
                   fmt::format("the member {} runs etcd, and would not "
                               "promote the learner; nothing was changed. Use --learner, and "
                               "`member promote` once the new member runs",
                               shell_word(member.name()))};
  }
  auto response = add_with_mark(*contacts.best()->client, request, context.deadline());
  if (!response) return Failure{kExitError, error_text(response.error())};
  return std::move(*response);
}

void show_start_settings(std::ostream& out,
                         const google::protobuf::RepeatedPtrField<pb::Member>& members,
                         std::uint64_t id, const std::string& name, const std::string& peer_urls) {
  std::vector<std::string> cluster;
  for (const pb::Member& member : members) {
    for (const std::string& url : member.peerurls()) {
      cluster.push_back((member.id() == id ? name : member.name()) + '=' + url);
    }
  }
  out << "\nETCD_NAME=" << shell_quoted(name)
      << "\nETCD_INITIAL_CLUSTER=" << shell_quoted(fmt::format("{}", fmt::join(cluster, ",")))
      << "\nETCD_INITIAL_ADVERTISE_PEER_URLS=" << shell_quoted(peer_urls)
      << "\nETCD_INITIAL_CLUSTER_STATE=\"existing\"\n";
}

}  // namespace quorate::ctl::v3
