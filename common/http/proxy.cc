#include "common/http/proxy.h"

#include <algorithm>
#include <arpa/inet.h>
#include <charconv>

#include <absl/strings/ascii.h>

#include "common/json/base64.h"
#include "common/text/comma_list.h"

namespace quorate::http {
namespace {

// 4 or 16 bytes; none if the text is not an IP address.
std::string ip_bytes(std::string_view text) {
  const std::string terminated{text};
  std::string bytes(16, '\0');
  if (::inet_pton(AF_INET, terminated.c_str(), bytes.data()) == 1) return bytes.substr(0, 4);
  return ::inet_pton(AF_INET6, terminated.c_str(), bytes.data()) == 1 ? bytes : std::string{};
}

// `network` is an address, or a range such as "10.0.0.0/8".
bool is_in_network(const std::string& address, std::string_view network) {
  const std::size_t slash = network.find('/');
  const std::string base = ip_bytes(network.substr(0, slash));
  if (base.size() != address.size()) return false;
  std::size_t bits = base.size() * 8;
  if (slash != network.npos) {
    const char* const end = network.data() + network.size();
    const auto read = std::from_chars(network.data() + slash + 1, end, bits);
    if (read.ec != std::errc{} || read.ptr != end || bits > base.size() * 8) return false;
  }
  for (std::size_t bit = 0; bit < bits; ++bit) {
    if (((base[bit / 8] ^ address[bit / 8]) & (0x80 >> bit % 8)) != 0) return false;
  }
  return true;
}

std::string comparable_host(std::string_view name) {
  if (name.ends_with('.')) name.remove_suffix(1);
  return absl::AsciiStrToLower(std::string{name});
}

// As in curl, a domain covers itself and its subdomains, with or without a leading dot.
bool is_exempted(const Url& server, std::string_view entry) {
  if (entry == "*") return true;
  if (const auto split = split_host_port(entry)) {
    if (split->port != server.port()) return false;
    entry = split->host;
  } else if (entry.starts_with('[') && entry.ends_with(']')) {
    entry = entry.substr(1, entry.size() - 2);
  }
  if (const std::string address = ip_bytes(server.host_name()); !address.empty()) {
    return is_in_network(address, entry);
  }
  entry.remove_prefix(std::min(entry.find_first_not_of("*."), entry.size()));
  return !entry.empty() &&
         ('.' + comparable_host(server.host_name())).ends_with('.' + comparable_host(entry));
}

}  // namespace

bool is_loopback(const Url& server) {
  const std::string address = ip_bytes(server.host_name());
  if (address.empty()) return comparable_host(server.host_name()) == "localhost";
  return is_in_network(address, "127.0.0.0/8") || is_in_network(address, "::1");
}

Result<std::optional<WebAddress>> proxy_for(const Url& server,
                                            FunctionRef<std::string(const char*)> variable) {
  const auto chosen = [&](const char* lower, const char* upper) {
    return variable(lower).empty() ? upper : lower;
  };
  const char* const name =
      server.is_tls() ? chosen("https_proxy", "HTTPS_PROXY") : chosen("http_proxy", "HTTP_PROXY");
  const std::string text = variable(name);
  std::string exempt = variable(chosen("no_proxy", "NO_PROXY"));
  std::ranges::replace(exempt, ' ', ',');
  const auto exempts = [&](const std::string& entry) { return is_exempted(server, entry); };
  if (text.empty() || is_loopback(server) || std::ranges::any_of(split_commas(exempt), exempts)) {
    return std::optional<WebAddress>{};
  }
  auto proxy = parse_web_address(text.find("://") == text.npos ? "http://" + text : text);
  // A path is the rest of a password with a slash, and its beginning would pass for the host.
  if (proxy && proxy->path.size() <= 1 && proxy->query.empty() && text.find('#') == text.npos &&
      !(proxy->origin.is_tls() && server.is_tls())) {
    return std::optional{*std::move(proxy)};
  }
  return Error{Code::invalid_argument,
               std::string{name} + " must have the form http://[USER:PASSWORD@]HOST:PORT"};
}

void add_login(const char* header, const std::string& login, Request& request) {
  if (login.empty()) return;
  std::string value = "Basic ";
  json::append_base64(login, value);
  request.headers.push_back({header, std::move(value)});
}

Result<Origin> route(const WebAddress& server, const std::optional<WebAddress>& proxy,
                     Request& request) {
  const Url& next_hop = proxy ? proxy->origin : server.origin;
  const Url& tls_end = server.origin.is_tls() ? server.origin : next_hop;
  Origin origin{origin_of(next_hop).destination, server.host, std::string{tls_end.host_name()},
                tls_end.is_tls()};
  if (proxy && server.origin.is_tls()) {
    if (proxy->origin.is_tls()) {
      return Error{Code::invalid_argument, "an https server needs an http proxy"};
    }
    Request connect{.method = "CONNECT", .target = server.origin.host()};
    add_login("Proxy-Authorization", proxy->login, connect);
    origin.tunnel_request = head_of(connect, server.origin.host());
  } else if (proxy) {
    request.target = "http://" + server.host + request.target;
    add_login("Proxy-Authorization", proxy->login, request);
  }
  return origin;
}

}  // namespace quorate::http
