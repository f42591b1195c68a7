// The address at which a member is dialed.
#pragma once

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/text/url.h"

namespace quorate {

// Releases before 0.8 took a port modulo 65536, so a cluster worked with peer ports such as 72380.
// Its member list keeps those ports, and only a cluster with a quorum can update them.
[[nodiscard]] inline Url dialed_url(const Url& peer_url) {
  constexpr std::uint32_t kPorts = 65536;
  if (peer_url.is_unix()) return peer_url;
  const std::string_view digits = peer_url.port();
  std::uint32_t port = 0;
  (void)std::from_chars(digits.begin(), digits.end(), port);
  if (port < kPorts) return peer_url;
  const std::string& text = peer_url.text();
  const auto wrapped =
      Url::parse(text.substr(0, text.rfind(':') + 1) + std::to_string(port % kPorts));
  return wrapped ? *wrapped : peer_url;
}

}  // namespace quorate
