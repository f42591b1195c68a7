// The numbers of the peer protocol: eight bytes, big-endian.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::peer {

inline void put_big_endian(std::uint64_t value, char* at) {
  for (int i = 7; i >= 0; --i, value >>= 8) at[i] = static_cast<char>(value);
}

inline void append_big_endian(std::uint64_t value, std::string& out) {
  char bytes[8];
  put_big_endian(value, bytes);
  out.append(bytes, sizeof bytes);
}

[[nodiscard]] inline std::uint64_t get_big_endian(const char* at) {
  std::uint64_t value = 0;
  for (int i = 0; i < 8; ++i) value = value << 8 | static_cast<unsigned char>(at[i]);
  return value;
}

}  // namespace quorate::peer
