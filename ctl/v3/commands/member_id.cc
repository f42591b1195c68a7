#include "ctl/v3/commands/member_id.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/go_text.h"
#include "common/text/shell_word.h"
#include "ctl/shell/text/go_number.h"
#include "ctl/shell/text/member_name.h"
#include "ctl/v3/rounded_id.h"

namespace quorate::ctl::v3 {

Outcome<std::uint64_t> member_id(Context& context, const std::string& word) {
  const auto as_id = parse_uint(word, 16);
  const auto client = context.connect();
  if (!client) return client.error();
  // A name must not come from a stale list. The read also waits for the election after the named
  // member has died, so that the change is not sent to a dead leader.
  const auto ask = [&](bool is_linearizable) {
    pb::MemberListRequest request;
    request.set_linearizable(is_linearizable);
    return (*client)->call(rpc::kMemberList, request, context.deadline());
  };
  auto list = ask(!as_id);
  bool may_be_id = as_id.has_value();
  if (list && as_id && std::ranges::count(list->members(), *as_id, &pb::Member::id) == 0) {
    // A name such as db1 looks like an id.
    may_be_id = std::ranges::none_of(list->members(),
                                     [&](const pb::Member& each) { return each.name() == word; });
    list = ask(true);
  }
  if (!list) {
    // The command's own call may be allowed where the list is not.
    if (may_be_id && list.error().code != Code::deadline_exceeded) return *as_id;
    return Failure{kExitError, error_text(list.error())};
  }
  std::vector<NamedMember> members;
  std::vector<std::string> names;
  for (const pb::Member& member : list->members()) {
    members.push_back({member.id(), member.name()});
    names.push_back(member.name().empty() ? fmt::format("{:x}", member.id())
                                          : shell_word(member.name()));
  }
  const auto found = find_member(word, members);
  if (!found) return bad_args(found.error().message);
  if (*found) return **found;
  warn_of_rounded_member(context, word, members);
  if (as_id) return *as_id;
  return bad_args(fmt::format("no member is named {}; write a hexadecimal ID, or one of: {}",
                              go_quoted(word), fmt::join(names, ", ")));
}

}  // namespace quorate::ctl::v3
