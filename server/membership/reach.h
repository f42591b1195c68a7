// Whether other machines can reach a URL.
#pragma once

#include <string_view>

#include "common/text/url.h"

namespace quorate::membership {

// True for localhost, loopback addresses and unix sockets. Other host names are not looked up.
[[nodiscard]] inline bool is_local(const Url& url) {
  const std::string_view host = url.host_name();
  const bool is_number = host.find_first_not_of("0123456789.") == std::string_view::npos;
  return url.is_unix() || host == "localhost" || host == "::1" ||
         (is_number && host.starts_with("127."));
}

}  // namespace quorate::membership
