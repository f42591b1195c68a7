// Ends of key ranges as requests name them.
#pragma once

#include <string>

namespace quorate::ctl::v3 {

// "To the end of all keys", as a range_end.
inline const std::string kOpenRangeEnd(1, '\0');

// The first key after all keys that begin with `prefix`: increments the last byte below 0xff and
// drops the bytes after it. Returns kOpenRangeEnd if there is no such byte.
[[nodiscard]] inline std::string prefix_end(std::string prefix) {
  while (!prefix.empty()) {
    const auto last = static_cast<unsigned char>(prefix.back());
    if (last < 0xff) {
      prefix.back() = static_cast<char>(last + 1);
      return prefix;
    }
    prefix.pop_back();
  }
  return kOpenRangeEnd;
}

}  // namespace quorate::ctl::v3
