// Whether other machines can reach a URL.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/text/url.h"
#include "server/membership/members.h"

namespace quorate::membership {

// True for localhost, loopback addresses and unix sockets. Other host names are not looked up.
[[nodiscard]] inline bool is_local(const Url& url) {
  const std::string_view host = url.host_name();
  const bool is_number = host.find_first_not_of("0123456789.") == std::string_view::npos;
  return url.is_unix() || host == "localhost" || host == "::1" ||
         (is_number && host.starts_with("127."));
}

// True if no machine could dial the only member at its stored peer URL. Either it began with the
// default, and its flags now name another URL, or they have changed its scheme or port.
[[nodiscard]] inline bool has_no_address(const std::vector<Member>& members,
                                         const std::vector<std::string>& peer_urls) {
  const std::vector<std::string> by_default{"http://localhost:2380"};
  if (members.size() != 1 || members[0].peer_urls == peer_urls || peer_urls == by_default) {
    return false;
  }
  const std::vector<std::string>& stored = members[0].peer_urls;
  if (stored == by_default) return true;
  if (stored.size() != 1 || peer_urls.size() != 1) return false;
  const auto before = Url::parse(stored[0]);
  const auto now = Url::parse(peer_urls[0]);
  return before && now && !now->is_unix() && before->host_name() == now->host_name();
}

}  // namespace quorate::membership
