// Unsigned numbers as bytes in a fixed order: Boost.Endian for char buffers. The type of the number
// gives the number of bytes.
#pragma once

#include <algorithm>
#include <array>
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>

#include <boost/endian/conversion.hpp>

namespace quorate {

template <std::unsigned_integral T>
void put_big_endian(T value, char* to) {
  boost::endian::endian_store<T, sizeof(T), boost::endian::order::big>(
      reinterpret_cast<unsigned char*>(to), value);
}

template <std::unsigned_integral T>
[[nodiscard]] T get_big_endian(const char* from) {
  return boost::endian::endian_load<T, sizeof(T), boost::endian::order::big>(
      reinterpret_cast<const unsigned char*>(from));
}

template <std::unsigned_integral T>
void put_little_endian(T value, char* to) {
  boost::endian::endian_store<T, sizeof(T), boost::endian::order::little>(
      reinterpret_cast<unsigned char*>(to), value);
}

template <std::unsigned_integral T>
[[nodiscard]] T get_little_endian(const char* from) {
  return boost::endian::endian_load<T, sizeof(T), boost::endian::order::little>(
      reinterpret_cast<const unsigned char*>(from));
}

// Appends eight bytes, the size of the numbers in etcd's files and in its peer protocol.
inline void append_big_endian(std::uint64_t value, std::string& out) {
  std::array<char, sizeof value> bytes;
  put_big_endian(value, bytes.data());
  out.append(bytes.data(), bytes.size());
}

// For a field whose size nobody has checked. Fewer than eight bytes get leading zeros; of more than
// eight, the last eight count.
[[nodiscard]] inline std::uint64_t big_endian_value(std::string_view field) {
  std::array<char, sizeof(std::uint64_t)> bytes{};
  std::copy_n(field.rbegin(), std::min(field.size(), bytes.size()), bytes.rbegin());
  return get_big_endian<std::uint64_t>(bytes.data());
}

}  // namespace quorate
