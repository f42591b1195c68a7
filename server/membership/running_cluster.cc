#include "server/membership/running_cluster.h"

#include <algorithm>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/hex.h"

namespace quorate::membership {
namespace {

std::vector<Url> urls_of(const Member& member) {
  std::vector<Url> urls;
  for (const std::string& text : member.peer_urls) {
    if (auto url = Url::parse(text)) urls.push_back(*std::move(url));
  }
  std::sort(urls.begin(), urls.end());
  return urls;
}

// A member that has not started may be this one, added with another URL.
bool may_be_added(const RunningCluster& cluster, const InitialCluster& described,
                  std::string_view name) {
  const auto own = described.find(name);
  return std::ranges::any_of(cluster.members, [&](const Member& member) {
    return member.name.empty() || member.name == name ||
           (own != described.end() && urls_of(member) == own->second);
  });
}

// Installers search the log for the first three words, which are etcd's.
Error no_match(const RunningCluster& cluster, bool is_added, const std::string& why) {
  std::vector<std::string> members;
  for (const Member& member : cluster.members) {
    const std::string name = member.name.empty() ? "(unstarted)" : member.name;
    for (const std::string& url : member.peer_urls) members.push_back(name + '=' + url);
  }
  return {
      Code::invalid_argument,
      fmt::format("error validating peerURLs: --initial-cluster differs from the running "
                  "cluster {}: {}. {} exactly the cluster's members. It has {}",
                  to_hex(cluster.id), why, is_added ? "List" : "Run `member add` first, and list",
                  fmt::join(members, ","))};
}

}  // namespace

Result<Member> find_joining(const RunningCluster& cluster, const InitialCluster& described,
                            std::string_view name, const ResolveUrl& resolve) {
  const bool is_added = may_be_added(cluster, described, name);
  if (cluster.members.size() != described.size()) {
    return no_match(cluster, is_added, "member count is unequal");
  }
  const Member* joining = nullptr;
  for (const Member& member : cluster.members) {
    const std::vector<Url> urls = urls_of(member);
    std::string last_error;
    const auto found = std::ranges::find_if(described, [&](const auto& each) {
      const Status same = check_same_urls(urls, each.second, resolve);
      if (!same) last_error = same.error().message;
      return same.has_value();
    });
    if (found == described.end()) {
      return no_match(cluster, is_added,
                      fmt::format("its member {} at {} is not listed ({})", to_hex(member.id),
                                  fmt::join(member.peer_urls, ","), last_error));
    }
    if (found->first == name) joining = &member;
  }
  if (joining == nullptr) return no_match(cluster, is_added, "two members have the same addresses");
  return *joining;
}

}  // namespace quorate::membership
