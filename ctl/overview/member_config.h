// How to reach one member, whose URL may come from the list of members.
#pragma once

#include <algorithm>
#include <string>

#include "common/grpc/channel.h"
#include "ctl/v3/client/client.h"

namespace quorate::ctl::overview {

// If the named endpoints use TLS, another URL without TLS gets neither the password nor the token.
[[nodiscard]] inline v3::ClientConfig config_for(const std::string& url,
                                                 const v3::ClientConfig& named) {
  v3::ClientConfig config = named;
  config.endpoints = {url};
  if (!grpc::wants_tls(named.endpoints, named.wants_tls)) return config;
  config.wants_tls = true;
  if (!grpc::wants_tls({url}, true) && std::ranges::count(named.endpoints, url) == 0) {
    config.credentials.reset();
    config.token.clear();
  }
  return config;
}

}  // namespace quorate::ctl::overview
