// Bytes from hexadecimal text.
#pragma once

#include <string>
#include <string_view>

namespace quorate::test {

// "08 0a" and "080a" are both two bytes.
inline std::string from_hex(std::string_view digits) {
  std::string out;
  int high = -1;
  for (const char c : digits) {
    if (c == ' ') continue;
    const int digit = c <= '9' ? c - '0' : c - 'a' + 10;
    if (high < 0) {
      high = digit;
    } else {
      out += static_cast<char>(high * 16 + digit);
      high = -1;
    }
  }
  return out;
}

}  // namespace quorate::test
