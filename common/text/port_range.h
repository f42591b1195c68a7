// The range of TCP ports. getaddrinfo does not check it, but takes a port modulo 65536.
#pragma once

#include <charconv>
#include <cstdint>
#include <string_view>

namespace quorate {

inline constexpr std::string_view kPortIsTooLarge = "the port is above 65535; write a lower one";

[[nodiscard]] inline bool is_port_too_large(std::string_view digits) {
  std::uint16_t port = 0;
  return std::from_chars(digits.begin(), digits.end(), port).ec == std::errc::result_out_of_range;
}

}  // namespace quorate
