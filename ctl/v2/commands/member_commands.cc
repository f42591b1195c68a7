#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "common/text/comma_list.h"
#include "common/text/shell_word.h"
#include "ctl/shell/text/go_number.h"
#include "ctl/shell/text/member_name.h"
#include "ctl/shell/typed_values.h"
#include "ctl/v2/commands/commands.h"
#include "ctl/v2/members.h"
#include "ctl/v2/session.h"

namespace quorate::ctl::v2 {
namespace {

constexpr const char* kUnknownMember = "No member has the ID {}; `member list` shows the IDs.\n";

Outcome<> run_member_list(const Request& request) {
  if (!request.words().empty()) return plain_failure(kExitError, "No arguments accepted");
  const auto session = Session::open(request);
  if (!session) return session.error();
  const auto until = (*session)->until();
  const auto members = list_members((*session)->cluster(), until);
  if (!members) return plain_failure(kExitError, members.error().text);
  const auto leader = find_leader((*session)->cluster(), until);
  if (!leader) {
    return plain_failure(kExitError, "Failed to get leader:  " + leader.error().text);
  }
  for (const Member& member : *members) {
    const std::string peers = join_commas(member.peer_urls);
    if (member.name.empty()) {
      request.out() << fmt::format("{}[unstarted]: peerURLs={}\n", member.id, peers);
    } else {
      request.out() << fmt::format("{}: name={} peerURLs={} clientURLs={} isLeader={}\n", member.id,
                                   member.name, peers, join_commas(member.client_urls),
                                   member.id == leader->id);
    }
  }
  return {};
}

// "m1=http://a:2380,m2=http://b:2380", as --initial-cluster wants it.
std::string initial_cluster(const std::vector<Member>& members, const Member& added,
                            const std::string& name) {
  std::vector<std::string> parts;
  for (const Member& member : members) {
    for (const std::string& url : member.peer_urls) {
      parts.push_back((member.id == added.id ? name : member.name) + '=' + url);
    }
  }
  return join_commas(parts);
}

Outcome<> run_member_add(const Request& request) {
  const auto& words = request.words();
  if (words.size() != 2) {
    return plain_failure(kExitError, "Write: member add <name> <peerURL>");
  }
  if (const auto usable = check_member_name(words[0]); !usable) {
    return plain_failure(kExitError, usable.error().text);
  }
  const auto session = Session::open(request);
  if (!session) return session.error();
  const auto until = (*session)->until();
  const auto added = add_member((*session)->cluster(), words[1], until);
  if (!added) return plain_failure(kExitError, added.error().text);
  request.out() << fmt::format("Added member named {} with ID {} to cluster\n", words[0],
                               added->id);
  const auto members = list_members((*session)->cluster(), until);
  if (!members) return plain_failure(kExitError, members.error().text);
  request.out() << fmt::format(
      "\nETCD_NAME={}\nETCD_INITIAL_CLUSTER={}\nETCD_INITIAL_CLUSTER_STATE=\"existing\"\n",
      shell_quoted(words[0]), shell_quoted(initial_cluster(*members, *added, words[0])));
  return {};
}

// The id of the member that `word` names; `word` itself if it names none.
Outcome<std::string> id_named(const std::string& word, const std::vector<Member>& members) {
  std::vector<NamedMember> named;
  for (const Member& member : members) {
    if (const auto id = parse_uint(member.id, 16)) named.push_back({*id, member.name});
  }
  const auto found = find_member(word, named);
  if (!found) return plain_failure(kExitError, found.error().message);
  return *found ? fmt::format("{:x}", **found) : word;
}

Outcome<> run_member_remove(const Request& request) {
  if (request.words().size() != 1) return plain_failure(kExitError, "Write: member remove <ID>");
  const auto session = Session::open(request);
  if (!session) return session.error();
  const auto until = (*session)->until();
  const auto members = list_members((*session)->cluster(), until);
  if (!members) {
    return plain_failure(kExitError,
                         "Error while verifying ID against known members: " + members.error().text);
  }
  const auto named = id_named(request.words()[0], *members);
  if (!named) return named.error();
  const std::string& id = *named;
  const bool is_known =
      std::any_of(members->begin(), members->end(), [&](const Member& m) { return m.id == id; });
  if (!is_known) return Failure{kExitError, {}, fmt::format(kUnknownMember, id)};
  if (const auto removed = remove_member((*session)->cluster(), id, until); !removed) {
    return plain_failure(kExitError, fmt::format("Received an error trying to remove member {}: {}",
                                                 id, removed.error().text));
  }
  request.out() << fmt::format("Removed member {} from cluster\n", id);
  return {};
}

Outcome<> run_member_update(const Request& request) {
  const auto& words = request.words();
  if (words.size() != 2) {
    return plain_failure(kExitError, "Write: member update <ID> <peerURL>[,<peerURL>...]");
  }
  const auto session = Session::open(request);
  if (!session) return session.error();
  const auto until = (*session)->until();
  const auto members = list_members((*session)->cluster(), until);
  if (!members) return plain_failure(kExitError, members.error().text);
  const auto id = id_named(words[0], *members);
  if (!id) return id.error();
  const auto updated = update_member((*session)->cluster(), *id, split_commas(words[1]), until);
  if (!updated) return plain_failure(kExitError, updated.error().text);
  request.out() << fmt::format("Updated member with ID {} in cluster\n", *id);
  return {};
}

}  // namespace

Command make_member() {
  return {"member",
          "list, add, remove and update members",
          {},
          {},
          nullptr,
          {{"list", "list the members", " ", {}, run_member_list, {}, {}},
           {"add", "add a member", "<name> <peerURL>", {}, run_member_add, {}, {}},
           {"remove", "remove a member", "<member name or ID>", {}, run_member_remove, {}, {}},
           {"update",
            "change the peer URLs of a member",
            "<member name or ID> <peerURLs>",
            {},
            run_member_update,
            {},
            {}}},
          {}};
}

}  // namespace quorate::ctl::v2
