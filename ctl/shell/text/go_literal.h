// Go's string literals, which `txn` and `watch -i` read.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace quorate::ctl {

// Decodes the literal at the start of `text`: "..." with escapes, or `...` without. Sets `used` to
// the literal's length, quotes included. False if the literal is incomplete or invalid.
bool unquote_prefix(std::string_view text, std::string& value, std::size_t& used);

}  // namespace quorate::ctl
