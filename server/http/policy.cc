#include "server/http/policy.h"

#include <algorithm>
#include <utility>

#include <boost/algorithm/string/predicate.hpp>

#include "server/http/forwarding_exchange.h"

namespace quorate::http {
namespace {

bool contains(const std::vector<std::string>& list, std::string_view value) {
  return std::find(list.begin(), list.end(), value) != list.end();
}

class CorsExchange final : public ForwardingExchange {
 public:
  CorsExchange(net::ExchangePtr exchange, std::string_view origin)
      : ForwardingExchange{std::move(exchange)}, origin_{origin} {}

  void respond(int status, const net::HeaderLines& headers, std::string body) override {
    ForwardingExchange::respond(status, extended(headers), std::move(body));
  }
  void begin(int status, const net::HeaderLines& headers) override {
    ForwardingExchange::begin(status, extended(headers));
  }

 private:
  [[nodiscard]] net::HeaderLines extended(const net::HeaderLines& headers) const {
    net::HeaderLines lines;
    lines.reserve(3 + headers.size());
    lines.push_back({"Access-Control-Allow-Headers", "accept, content-type, authorization"});
    lines.push_back({"Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE"});
    lines.push_back({"Access-Control-Allow-Origin", origin_});
    lines.insert(lines.end(), headers.begin(), headers.end());
    return lines;
  }

  std::string origin_;
};

}  // namespace

std::string_view host_of(std::string_view authority) {
  if (!authority.empty() && authority.front() == '[') {
    return authority.substr(1, authority.find(']') - 1);
  }
  return authority.substr(0, authority.find(':'));
}

bool is_same_origin(std::string_view url, std::string_view origin) {
  if (origin.find("://") == std::string_view::npos || !url.starts_with(origin)) return false;
  const std::string_view port = url.substr(origin.size());
  return port.empty() || port == (origin.starts_with("https:") ? ":443" : ":80");
}

bool Policy::allows_all_origins() const {
  return contains(origins, "*");
}

bool Policy::names_origin(std::string_view origin) const {
  return std::ranges::any_of(
      origins, [origin](const std::string& url) { return is_same_origin(url, origin); });
}

// A browser writes the host in lower case.
bool Policy::names_host(std::string_view host) const {
  const auto is_host = [host](const std::string& name) { return boost::iequals(name, host); };
  return host != "*" &&
         (std::ranges::any_of(hosts, is_host) || std::ranges::any_of(own_hosts, is_host));
}

std::string_view Policy::allowed_origin(std::string_view origin) const {
  if (origins.empty() || allows_all_origins()) return "*";
  return names_origin(origin) ? origin : std::string_view{};
}

bool Policy::accepts_host(std::string_view authority) const {
  return hosts.empty() || contains(hosts, "*") || contains(hosts, host_of(authority));
}

net::ExchangePtr with_cors(net::ExchangePtr exchange, std::string_view origin) {
  if (origin.empty()) return exchange;
  return new CorsExchange{std::move(exchange), origin};
}

}  // namespace quorate::http
