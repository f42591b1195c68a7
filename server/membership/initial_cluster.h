// The static description of a cluster: --initial-cluster.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/text/url.h"

namespace quorate::membership {

// A member's name to its peer URLs, sorted.
using InitialCluster = std::map<std::string, std::vector<Url>, std::less<>>;

// "a=http://h:1,b=http://i:1,a=http://h:2". The error is a bad URL's.
Result<InitialCluster> parse_initial_cluster(std::string_view text);
// The same form back, sorted.
[[nodiscard]] std::string initial_cluster_text(const InitialCluster& cluster);

// ---- What etcd demands of the description. The errors have etcd's texts.

// The member is in it.
Status check_named(const InitialCluster& cluster, std::string_view name);
// No URL stands there twice.
Status check_duplicates(const InitialCluster& cluster);

// The URL with its host's address in place of its name. Called only when URLs differ as written;
// not for localhost and unix sockets, which stand for themselves.
using ResolveUrl = std::function<Result<Url>(const Url&)>;

// Whether two lists name the same addresses. Both sorted. The error says in which way they differ.
Status check_same_urls(const std::vector<Url>& these, const std::vector<Url>& those,
                       const ResolveUrl& resolve);

// Both, and the member is there under the peer URLs it advertises: for a cluster that begins.
Status check_first_member(const InitialCluster& cluster, std::string_view name,
                          const std::vector<Url>& advertised, const ResolveUrl& resolve);

}  // namespace quorate::membership
