#include "server/bootstrap/decision/report.h"

#include <algorithm>
#include <utility>

#include "common/text/comma_list.h"
#include "common/text/hex.h"
#include "common/text/shell_word.h"
#include "server/membership/ids.h"

namespace quorate::bootstrap {

std::string cluster_name_in(std::string_view text) {
  text = trimmed(text);
  return std::string{text == kDefaultToken ? "" : text};
}

membership::InitialCluster initial_cluster_of(const InitialMembers& initial_members) {
  membership::InitialCluster cluster;
  for (const Machine& initial_member : initial_members)
    cluster[initial_member.name] = initial_member.peer_urls;
  return cluster;
}

std::string token_of(const InitialMembers& initial_members) {
  std::string token;
  for (const Machine& initial_member : initial_members)
    token += ',' + to_hex(initial_member.incarnation);
  return token;
}

MemberId member_id_of(const Machine& initial_member, const InitialMembers& initial_members) {
  return membership::initial_member_id(initial_member.peer_urls, token_of(initial_members));
}

ClusterId cluster_id_of(const InitialMembers& initial_members) {
  std::vector<MemberId> ids;
  ids.reserve(initial_members.size());
  for (const Machine& initial_member : initial_members)
    ids.push_back(member_id_of(initial_member, initial_members));
  return membership::cluster_id(std::move(ids));
}

const membership::Member* Running::find(MemberId id) const {
  const auto found = std::ranges::find(members, id, &membership::Member::id);
  return found == members.end() ? nullptr : &*found;
}

std::size_t Running::voters() const {
  return static_cast<std::size_t>(
      std::ranges::count(members, false, &membership::Member::is_learner));
}

void add_peer_urls(const std::vector<membership::Member>& members, std::vector<Url>& to) {
  for (const membership::Member& member : members) {
    for (const std::string& text : member.peer_urls) {
      if (auto url = Url::parse(text)) to.push_back(std::move(*url));
    }
  }
}

std::string described(const membership::Member& member) {
  return (member.name.empty() ? "" : member.name + " ") + "(" + to_hex(member.id) + " at " +
         join_commas(member.peer_urls) + ")";
}

std::string update_command(MemberId member, const std::vector<Url>& peer_urls) {
  return "`quoratectl member update " + to_hex(member) +
         " --peer-urls=" + shell_word(join_commas(url_texts(peer_urls))) + "`";
}

std::string described(const std::vector<Unreachable>& unreachable) {
  std::string list;
  for (const Unreachable& each : unreachable) {
    list += (list.empty() ? "" : ", ") + each.address + " (" + each.reason + ")";
  }
  return list;
}

}  // namespace quorate::bootstrap
