// Hexadecimal digits in escapes, such as %2F and \x2f.
#pragma once

#include <optional>
#include <string_view>

namespace quorate {

// 0 to 15 for a digit of either case, and -1 for any other character.
[[nodiscard]] constexpr int hex_digit_value(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

// The byte that the first two characters spell. Empty unless both exist and are digits.
[[nodiscard]] constexpr std::optional<char> hex_byte(std::string_view text) {
  if (text.size() < 2) return std::nullopt;
  const int high = hex_digit_value(text[0]);
  const int low = hex_digit_value(text[1]);
  if (high < 0 || low < 0) return std::nullopt;
  return static_cast<char>(high * 16 + low);
}

}  // namespace quorate
