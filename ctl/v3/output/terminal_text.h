// Escapes the control characters of keys and values for a terminal. Only flags that etcdctl lacks
// use it; all other output stays raw, as in etcdctl.
#pragma once

#include <string>

namespace quorate::ctl::v3 {

// The text to write to `descriptor`. For a terminal, each character that would not show becomes
// Go's escape, such as \x1b; line ends and tabs stay. Any other file gets the text unchanged.
[[nodiscard]] std::string escaped_if_terminal(int descriptor, std::string text);

}  // namespace quorate::ctl::v3
