// Keeps the escape sequences in keys and values from a terminal. etcdctl prints them raw, so only
// the flags that it lacks lead here.
#pragma once

#include <string>

namespace quorate::ctl::v3 {

// The text to write to `descriptor`. For a terminal, each character that would not show becomes
// Go's escape, such as \x1b; line ends and tabs stay. Any other file gets the text unchanged.
[[nodiscard]] std::string escaped_if_terminal(int descriptor, std::string text);

}  // namespace quorate::ctl::v3
