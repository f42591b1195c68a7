#include "ctl/overview/screen.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/printable.h"
#include "common/text/utf8.h"
#include "ctl/shell/text/text.h"

namespace quorate::ctl::overview {
namespace {

std::vector<std::string_view> characters_of(std::string_view text) {
  std::vector<std::string_view> characters;
  while (!text.empty()) {
    characters.push_back(text.substr(0, std::max<std::size_t>(utf8_length(text), 1)));
    text.remove_prefix(characters.back().size());
  }
  return characters;
}

std::string repeated(std::string_view text, std::size_t times) {
  std::string out;
  while (times-- > 0) out += text;
  return out;
}

}  // namespace

std::string Style::key(std::string_view bytes) const {
  return is_hex ? hex_bytes(bytes) : shown(bytes);
}

std::string Style::paint(Ink ink, const std::string& text) const {
  if (!has_colour || ink == Ink::plain || text.empty()) return text;
  return fmt::format("\x1b[{}m{}\x1b[0m", static_cast<int>(ink), text);
}

std::string Style::bar(double solid, double light, std::size_t width) const {
  const auto cells = [&](double share) {
    if (!(share > 0)) return std::size_t{0};
    return static_cast<std::size_t>(std::lround(std::min(share, 1.0) * static_cast<double>(width)));
  };
  const std::size_t first = cells(solid);
  const std::size_t both = std::max(first, cells(solid + light));
  return repeated(has_unicode ? "█" : "#", first) +
         paint(Ink::dim, repeated(has_unicode ? "░" : ".", both - first)) +
         std::string(width - both, ' ');
}

std::string cut(std::string_view text, std::size_t width) {
  if (columns_of(text) <= width) return std::string{text};
  const auto characters = characters_of(text);
  std::size_t left = width - std::min<std::size_t>(width, 3);
  std::string head;
  std::string tail;
  for (auto first = characters.begin(), last = characters.end();;) {
    const bool is_head = head.size() <= tail.size();
    const std::string_view next = is_head ? *first++ : *--last;
    if (columns_of(next) > left) return head + "..." + tail;
    left -= columns_of(next);
    is_head ? head.append(next) : tail.insert(0, next);
  }
}

std::string padded(const std::string& text, std::size_t width) {
  return text + std::string(width - std::min(width, columns_of(text)), ' ');
}

}  // namespace quorate::ctl::overview
