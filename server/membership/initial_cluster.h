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
// The inverse of parse_initial_cluster(), sorted.
[[nodiscard]] std::string initial_cluster_text(const InitialCluster& cluster);

// A member list must be able to hold this --name.
Status check_listable(std::string_view name);

// ---- etcd's checks of --initial-cluster. The errors have etcd's texts.

// The cluster must contain this name.
Status check_named(const InitialCluster& cluster, std::string_view name);
// No URL may appear twice.
Status check_duplicates(const InitialCluster& cluster);

// Replaces the URL's host name with its address. Called only when URLs differ as written, and never
// for localhost or unix sockets.
using ResolveUrl = std::function<Result<Url>(const Url&)>;

// Checks that two sorted lists name the same addresses. The error says how they differ.
Status check_same_urls(const std::vector<Url>& these, const std::vector<Url>& those,
                       const ResolveUrl& resolve);

// For a new cluster: check_named(), check_duplicates(), and the member must be listed with the peer
// URLs that it advertises.
Status check_first_member(const InitialCluster& cluster, std::string_view name,
                          const std::vector<Url>& advertised, const ResolveUrl& resolve);

}  // namespace quorate::membership
