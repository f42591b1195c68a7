#include "server/membership/initial_cluster.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "common/text/comma_list.h"
#include "common/text/go_text.h"

namespace quorate::membership {
namespace {

Error bad(std::string message) {
  return Error{Code::invalid_argument, std::move(message)};
}

Result<std::vector<Url>> resolved(const std::vector<Url>& urls, const ResolveUrl& resolve) {
  std::vector<Url> all;
  for (const Url& url : urls) {
    if (url.is_unix() || url.host_name() == "localhost") {
      all.push_back(url);
      continue;
    }
    auto address = resolve(url);
    if (!address) {
      return bad(
          fmt::format("failed to resolve {} ({})", go_quoted(url.text()), address.error().message));
    }
    all.push_back(std::move(*address));
  }
  std::sort(all.begin(), all.end());
  return all;
}

std::vector<std::string> missing(const std::vector<Url>& these, const std::vector<Url>& those,
                                 const std::string& prefix) {
  std::vector<std::string> texts;
  for (const Url& url : these) {
    if (std::find(those.begin(), those.end(), url) != those.end()) continue;
    texts.push_back(prefix + url.text());
  }
  return texts;
}

Status check_advertised(std::string_view name, std::vector<Url> advertised,
                        const std::vector<Url>& described, const ResolveUrl& resolve) {
  std::sort(advertised.begin(), advertised.end());
  const Status same = check_same_urls(advertised, described, resolve);
  if (same) return {};

  const std::string& why = same.error().message;
  const std::string list = join_commas(url_texts(advertised));
  const auto undeclared = missing(described, advertised, std::string{name} + '=');
  if (!undeclared.empty()) {
    return bad(
        fmt::format("--initial-cluster has {}, which --initial-advertise-peer-urls={} lacks ({}); "
                    "give both the same URLs",
                    join_commas(undeclared), list, why));
  }
  const std::string own = initial_cluster_text({{std::string{name}, advertised}});
  const auto undescribed = missing(advertised, described, "");
  if (!undescribed.empty()) {
    return bad(fmt::format(
        "--initial-advertise-peer-urls has {}, which --initial-cluster lacks; write {} there",
        join_commas(undescribed), own));
  }
  return bad(
      fmt::format("failed to resolve {} to match --initial-cluster={} ({})", list, own, why));
}

}  // namespace

Result<InitialCluster> parse_initial_cluster(std::string_view text) {
  InitialCluster cluster;
  for (const std::string& item : split_commas(text)) {
    if (item.empty()) continue;
    const auto equals = item.find('=');
    auto url = Url::parse(
        equals == std::string::npos ? "" : trimmed(std::string_view{item}.substr(equals + 1)));
    if (!url) return url.error();
    cluster[item.substr(0, equals)].push_back(std::move(*url));
  }
  for (auto& [name, urls] : cluster) std::sort(urls.begin(), urls.end());
  return cluster;
}

std::string initial_cluster_text(const InitialCluster& cluster) {
  std::vector<std::string> pairs;
  for (const auto& [name, urls] : cluster) {
    for (const Url& url : urls) pairs.push_back(name + '=' + url.text());
  }
  std::sort(pairs.begin(), pairs.end());
  return join_commas(pairs);
}

Status check_listable(std::string_view name) {
  if (name.find_first_of(",=") == std::string_view::npos) return {};
  return bad(fmt::format(
      "--name cannot be {}: commas and equals signs separate the parts of a member list. Choose a "
      "name without them",
      go_quoted(name)));
}

Status check_named(const InitialCluster& cluster, std::string_view name) {
  if (cluster.contains(name)) return {};
  return bad(fmt::format("--initial-cluster has no member {}; add this member, or correct --name",
                         go_quoted(name)));
}

Status check_duplicates(const InitialCluster& cluster) {
  std::set<std::string> seen;
  for (const auto& [name, urls] : cluster) {
    for (const Url& url : urls) {
      if (seen.insert(url.text()).second) continue;
      return bad(
          fmt::format("--initial-cluster has {} twice; give each member its own URL", url.text()));
    }
  }
  return {};
}

Status check_same_urls(const std::vector<Url>& these, const std::vector<Url>& those,
                       const ResolveUrl& resolve) {
  if (these.size() != those.size()) {
    return bad(fmt::format("len({}) != len({})", go_quoted_list(url_texts(these)),
                           go_quoted_list(url_texts(those))));
  }
  if (these == those) return {};
  const auto a = resolved(these, resolve);
  if (!a) return a.error();
  const auto b = resolved(those, resolve);
  if (!b) return b.error();
  for (std::size_t i = 0; i < a->size(); ++i) {
    if ((*a)[i] == (*b)[i]) continue;
    return bad(fmt::format("resolved urls: {} != {}", go_quoted((*a)[i].text()),
                           go_quoted((*b)[i].text())));
  }
  return {};
}

Status check_first_member(const InitialCluster& cluster, std::string_view name,
                          const std::vector<Url>& advertised, const ResolveUrl& resolve) {
  if (const Status named = check_named(cluster, name); !named) return named;
  const auto& described = cluster.find(name)->second;
  const Status same = check_advertised(name, advertised, described, resolve);
  return same ? check_duplicates(cluster) : same;
}

}  // namespace quorate::membership
