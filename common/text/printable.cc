#include "common/text/printable.h"

#include <algorithm>

#include <utf8proc.h>

#include "common/text/utf8.h"

namespace quorate {

// utf8proc numbers the categories L, M, N, P and S in a row.
bool is_printable(char32_t character) {
  if (character < 0x80) return character >= 0x20 && character < 0x7f;
  const auto category = utf8proc_category(static_cast<utf8proc_int32_t>(character));
  return category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_SO;
}

std::size_t columns_of(std::string_view text) {
  std::size_t columns = 0;
  while (!text.empty()) {
    const std::size_t length = std::max<std::size_t>(utf8_length(text), 1);
    const auto character = static_cast<utf8proc_int32_t>(length > 1 ? utf8_character(text) : ' ');
    columns += static_cast<std::size_t>(utf8proc_charwidth(character));
    text.remove_prefix(length);
  }
  return columns;
}

std::vector<std::string> wrapped(std::string_view text, std::size_t width) {
  std::vector<std::string> lines;
  while (!text.empty()) {
    const auto closing = text.starts_with('`') ? text.find('`', 1) : 0;
    const std::string_view word = text.substr(0, text.find(' ', closing < width ? closing : 0));
    text.remove_prefix(std::min(text.size(), word.size() + 1));
    if (lines.empty() || columns_of(lines.back()) + 1 + columns_of(word) > width) {
      lines.emplace_back(word);
    } else {
      lines.back().append(" ").append(word);
    }
  }
  return lines;
}

}  // namespace quorate
