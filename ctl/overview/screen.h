// Text for people: safe names, bars and colours. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/text/shown.h"

namespace quorate::ctl::overview {

inline constexpr std::size_t kColumns = 80;

// The values are the parameters of ECMA-48's SGR.
enum class Ink : std::uint8_t { plain = 0, bold = 1, dim = 2, red = 31, green = 32, yellow = 33 };

// What the output can show.
struct Style {
  bool is_terminal = false;
  bool has_colour = false;
  bool has_unicode = false;
  bool is_hex = false;

  [[nodiscard]] std::string key(std::string_view bytes) const;  // as shown(), or in hexadecimal
  [[nodiscard]] std::string paint(Ink ink, const std::string& text) const;
  // `width` columns, of which the shares `solid` and then `light` are filled. Both are 0 to 1.
  [[nodiscard]] std::string bar(double solid, double light, std::size_t width) const;
};

// Replaces the middle of a longer text with "...".
[[nodiscard]] std::string cut(std::string_view text, std::size_t width);
// Fills the text up with blanks on its right.
[[nodiscard]] std::string padded(const std::string& text, std::size_t width);

}  // namespace quorate::ctl::overview
