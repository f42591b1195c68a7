#include "server/v3/plain/origin.h"

#include <algorithm>
#include <arpa/inet.h>
#include <string>
#include <string_view>

namespace quorate::v3::plain {
namespace {

// --cors needs a port in each origin, but a browser leaves out the default port.
bool names_origin(std::string_view named, std::string_view origin) {
  if (origin.find("://") == std::string_view::npos || !named.starts_with(origin)) return false;
  const std::string_view port = named.substr(origin.size());
  return port.empty() || port == (origin.starts_with("https:") ? ":443" : ":80");
}

// A page can change these headers, but cannot remove them. Node's fetch() imitates the first, and
// also sends Sec-Fetch-Mode, which a page cannot send without Sec-Fetch-Site.
bool is_browser(const net::Headers& headers) {
  if (headers.has("sec-fetch-mode")) return false;
  return headers.has("accept-language") ||
         headers.find("user-agent").find("Gecko") != std::string_view::npos;
}

// A site can point its own name at this server (DNS rebinding). Its pages then have the server's
// origin.
bool may_be_rebound(const net::RequestHead& head, const http::Policy& policy) {
  if (head.peer->is_tls || !is_browser(*head.headers)) return false;
  const std::string host{http::host_of(head.authority)};
  if (host == "localhost" || std::ranges::count(policy.hosts, host) > 0) return false;
  in6_addr address{};
  return inet_pton(AF_INET, host.c_str(), &address) != 1 &&
         inet_pton(AF_INET6, host.c_str(), &address) != 1;
}

}  // namespace

// A browser sends Sec-Fetch-Site only over TLS and to localhost. It sends Origin with every method
// but GET and HEAD, and with every cross-origin request whose response the page could read. That
// leaves the GET of an image or a frame over plain HTTP: it changes nothing, and the headers of
// Response keep the result from the page.
//
// An Origin that equals the Host proves nothing, because DNS rebinding makes them equal.
Sender sender_of(const net::RequestHead& head, const http::Policy& policy) {
  const net::Headers& headers = *head.headers;
  const std::string_view origin = headers.find("origin");
  const auto is_named = [origin](const std::string& named) { return names_origin(named, origin); };
  if (std::ranges::any_of(policy.origins, is_named)) return Sender::named_origin;
  const std::string_view site = headers.find("sec-fetch-site");
  if (site == "same-origin" || site == "none") return Sender::direct;
  if (!site.empty() || headers.has("origin")) return Sender::other_site;
  return may_be_rebound(head, policy) ? Sender::unknown_host : Sender::direct;
}

}  // namespace quorate::v3::plain
