#include "server/v3/plain/origin.h"

#include <algorithm>
#include <string_view>

namespace quorate::v3::plain {
namespace {

// --cors needs a port in each origin, but a browser leaves out the default port.
bool names_origin(std::string_view named, std::string_view origin) {
  if (origin.find("://") == std::string_view::npos || !named.starts_with(origin)) return false;
  const std::string_view port = named.substr(origin.size());
  return port.empty() || port == (origin.starts_with("https:") ? ":443" : ":80");
}

}  // namespace

// A browser sends Sec-Fetch-Site only over TLS and to localhost. It sends Origin with every method
// but GET and HEAD, and with every cross-origin request whose response the page could read. That
// leaves the GET of an image or a frame over plain HTTP: it changes nothing, and the headers of
// Response keep the result from the page.
//
// An Origin that equals the Host proves nothing, because DNS rebinding makes them equal.
Sender sender_of(const net::Headers& headers, std::span<const std::string> origins) {
  const std::string_view origin = headers.find("origin");
  const auto is_named = [origin](const std::string& named) { return names_origin(named, origin); };
  if (std::ranges::any_of(origins, is_named)) return Sender::named_origin;
  const std::string_view site = headers.find("sec-fetch-site");
  if (site == "same-origin" || site == "none") return Sender::direct;
  return site.empty() && !headers.has("origin") ? Sender::direct : Sender::other_site;
}

}  // namespace quorate::v3::plain
