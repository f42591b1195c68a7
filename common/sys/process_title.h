// The command line that `ps` and /proc/PID/cmdline show to every user of the machine.
#pragma once

#include <algorithm>
#include <cstring>
#include <span>
#include <string>
#include <vector>

namespace quorate {

// Overwrites main()'s arguments with `shown`, one word for each. A word is cut to the length of the
// argument that it replaces. The kernel lays the arguments out one after the other, so the unused
// space goes to the end. Ensures: the pointers in `arguments` must not be used again.
inline void overwrite_arguments(std::span<char* const> arguments,
                                const std::vector<std::string>& shown) {
  if (arguments.empty()) return;
  std::string title;
  std::size_t size = 0;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::size_t length = std::strlen(arguments[i]);
    title.append(shown[i], 0, length).push_back('\0');
    size += length + 1;
  }
  title.resize(size);
  std::ranges::copy(title, arguments.front());
}

}  // namespace quorate
