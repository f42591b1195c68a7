// UTF-8 as RFC 3629 allows it: no overlong forms, no surrogates, nothing above U+10FFFF.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace quorate {

inline constexpr char32_t kReplacementCharacter = 0xfffd;

// The number of bytes (1 to 4) of the well-formed character `bytes` begins with; 0 if it begins
// with none.
[[nodiscard]] std::size_t utf8_length(std::string_view bytes);

// The character that `bytes` begins with. Requires: utf8_length(bytes) > 0.
[[nodiscard]] char32_t utf8_character(std::string_view bytes);

// Requires: `code` <= 0x10ffff; a surrogate is written as the replacement character.
void append_utf8(char32_t code, std::string& out);

// Whether all of it is well formed.
[[nodiscard]] bool is_utf8(std::string_view text);
// The text with U+FFFD for each byte that belongs to no character.
[[nodiscard]] std::string mend_utf8(std::string_view text);

}  // namespace quorate
