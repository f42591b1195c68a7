// The choices of kubectl's YAML library, go-yaml v2: how it quotes a string, and sorts keys.
#pragma once

#include <cstdint>
#include <string_view>

namespace quorate::kube {

enum class YamlStyle : std::uint8_t { plain, single_quoted, double_quoted, block };

// Requires: is_utf8(text).
[[nodiscard]] YamlStyle yaml_style_of(std::string_view text);
// True if the text has lines, and a block can hold them. kubectl is stricter: it quotes a text with
// a tab, an emoji, or a blank at the end of a line.
[[nodiscard]] bool fits_yaml_block(std::string_view text);

// Whether the character needs an escape, and so double quotes.
[[nodiscard]] bool is_escaped_in_yaml(char32_t code);

// Numbers within keys compare by value, and letters come after other characters.
[[nodiscard]] bool is_yaml_key_before(std::string_view a, std::string_view b);

}  // namespace quorate::kube
