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

std::string latency_text(std::optional<double> seconds) {
  if (!seconds) return "-";
  if (*seconds >= 0.9995) return fmt::format("{:.1f} s", *seconds);
  return fmt::format("{:.{}f} ms", *seconds * 1000, *seconds < 0.001 ? 2 : *seconds < 0.01 ? 1 : 0);
}

std::string count_text(std::int64_t count) {
  return fmt::format("{}", fmt::group_digits(std::max<std::int64_t>(count, 0)));
}

std::string counted(std::int64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count_text(count), noun, count == 1 ? "" : "s");
}

std::string bytes_text(std::int64_t bytes) {
  return size_text(static_cast<std::uint64_t>(std::max<std::int64_t>(bytes, 0)));
}

std::string span_text(std::int64_t seconds) {
  constexpr std::int64_t kMinute = 60;
  constexpr std::int64_t kHour = 60 * kMinute;
  constexpr std::int64_t kDay = 24 * kHour;
  if (seconds < 2 * kMinute) return counted(seconds, "second");
  if (seconds < 2 * kHour) return counted(seconds / kMinute, "minute");
  if (seconds < 2 * kDay) return counted(seconds / kHour, "hour");
  return counted(seconds / kDay, "day");
}

}  // namespace quorate::ctl::overview
