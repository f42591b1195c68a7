// UTF-8 (RFC 3629), one character at a time.
#pragma once

#include <cstddef>
#include <string_view>

#include "common/text/utf8.h"

namespace quorate::json {

struct Utf8Character {
  char32_t code = kReplacementCharacter;
  std::size_t bytes = 1;
  bool is_valid = false;  // otherwise one byte that begins no character
};

// The character at the beginning of `text`. Requires: text is not empty.
Utf8Character next_character(std::string_view text);

}  // namespace quorate::json
