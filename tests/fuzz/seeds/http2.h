// Frames of HTTP/2, with header fields that need no table (RFC 7541 §6.2.2).
#pragma once

#include <string>
#include <string_view>

namespace quorate::fuzz::http2 {

inline std::string frame(char type, char flags, char stream, std::string_view payload) {
  const auto size = payload.size();
  std::string out{static_cast<char>(size >> 16),
                  static_cast<char>(size >> 8),
                  static_cast<char>(size),
                  type,
                  flags,
                  0,
                  0,
                  0,
                  stream};
  return out.append(payload);
}

inline std::string field(std::string_view name, std::string_view value) {
  std::string out{'\0', static_cast<char>(name.size())};
  out.append(name);
  out += static_cast<char>(value.size());
  return out.append(value);
}

}  // namespace quorate::fuzz::http2
