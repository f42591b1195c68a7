#include "server/config/srv_records.h"

#include <algorithm>

#include <fmt/format.h>

#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/url.h"

namespace quorate::config {
namespace {

using Urls = std::vector<Url>;

// Builds the URL of a host. An IPv6 address gets brackets: "[::1]:2380".
Result<Url> url_of(std::string_view scheme, const ServiceHost& host) {
  const bool is_v6 = host.name.find(':') != std::string::npos;
  return Url::parse(fmt::format("{}://{}{}{}:{}", scheme, is_v6 ? "[" : "", host.name,
                                is_v6 ? "]" : "", host.port));
}

std::string address_of(const Url& url) {
  return fmt::format("{}:{}", url.host_name(), url.port());
}

// "10.0.0.1:2380" of each URL whose host the DNS knows.
std::vector<std::string> addresses(const Urls& urls, const membership::ResolveUrl& resolve) {
  std::vector<std::string> all;
  for (const Url& url : urls) {
    if (const auto address = resolve(url)) all.push_back(address_of(*address));
  }
  return all;
}

class Records {
 public:
  Records(const Config& config, const LookUpService& look_up, const membership::ResolveUrl& resolve,
          const Log& log)
      : config_{config}, look_up_{look_up}, resolve_{resolve}, log_{log} {}

  // Adds the members of one service.
  void add(std::string_view scheme, std::string service) {
    const DiscoveryConfig& discovery = config_.discovery;
    if (!discovery.srv_name.empty()) service += '-' + discovery.srv_name;
    const auto hosts = look_up_(fmt::format("_{}._tcp.{}", service, discovery.srv));
    if (!hosts) return failed(service, hosts.error());
    for (const ServiceHost& host : *hosts) {
      if (const Status added = add(scheme, host); !added) failed(service, added.error());
    }
  }

  [[nodiscard]] const std::vector<std::string>& members() const { return members_; }
  [[nodiscard]] bool has_own() const { return has_own_; }
  [[nodiscard]] const std::string& errors() const { return errors_; }

 private:
  Status add(std::string_view scheme, const ServiceHost& host) {
    const auto url = url_of(scheme, host);
    if (!url) return url.error();
    const auto address = resolve_(*url);
    if (!address) return address.error();
    const bool is_own = std::ranges::find(own_, address_of(*address)) != own_.end();
    has_own_ |= is_own;
    const std::string name = is_own ? config_.member.name : std::to_string(others_++);
    members_.push_back(name + '=' + url->text());
    log_.info("got bootstrap from DNS for etcd-server", {{"node", members_.back()}});
    return {};
  }

  void failed(const std::string& service, const Error& error) {
    if (!errors_.empty()) errors_ += " and ";
    errors_ += fmt::format("no SRV records for _{} ({})", service, error.message);
  }

  const Config& config_;
  const LookUpService& look_up_;
  const membership::ResolveUrl& resolve_;
  const Log& log_;
  const std::vector<std::string> own_ = addresses(config_.cluster.advertise_peer_urls, resolve_);
  std::vector<std::string> members_;
  std::string errors_;
  std::size_t others_ = 0;
  bool has_own_ = false;
};

}  // namespace

Result<std::string> find_initial_cluster(const Config& config, const LookUpService& look_up,
                                         const membership::ResolveUrl& resolve, const Log& log) {
  Records records{config, look_up, resolve, log};
  records.add("https", "etcd-server-ssl");
  records.add("http", "etcd-server");
  if (records.members().empty()) return Error{Code::unavailable, records.errors()};
  if (!records.has_own()) {
    return Error{Code::not_found, fmt::format("no SRV record matches --initial-advertise-peer-urls "
                                              "of member {}; add one, or correct the flag",
                                              go_quoted(config.member.name))};
  }
  return join_commas(records.members());
}

}  // namespace quorate::config
