#include "server/config/flags/whole_number.h"

#include <algorithm>
#include <charconv>
#include <cstdlib>

namespace quorate::config {
namespace {

// Removes the leading digits from `text` and returns them.
std::string take_digits(std::string_view& text) {
  const auto end =
      std::find_if(text.begin(), text.end(), [](char c) { return c < '0' || c > '9'; });
  const std::string digits{text.begin(), end};
  text.remove_prefix(digits.size());
  return digits;
}

}  // namespace

std::string without_exponent(std::string_view text) {
  constexpr int kExponentMax = 20;  // 64 bits have 20 digits
  std::string_view rest = text;
  if (rest.starts_with('-') || rest.starts_with('+')) rest.remove_prefix(1);
  std::string digits = take_digits(rest);
  if (rest.empty() || digits.empty()) return std::string{text};
  int zeros = 0;  // zeros to append to the digits; if negative, zeros to remove
  if (rest.starts_with('.')) {
    rest.remove_prefix(1);
    const std::string fraction = take_digits(rest);
    digits += fraction;
    zeros -= static_cast<int>(fraction.size());
  }
  if (rest.starts_with('e') || rest.starts_with('E')) {
    int exponent = 0;
    rest.remove_prefix(rest.substr(1).starts_with('+') ? 2 : 1);
    const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), exponent);
    if (error != std::errc{} || std::abs(exponent) > kExponentMax) return std::string{text};
    rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
    zeros += exponent;
  }
  for (; zeros < 0 && digits.ends_with('0'); ++zeros) digits.pop_back();
  if (!rest.empty() || zeros < 0 || digits.empty()) return std::string{text};
  digits.append(static_cast<std::size_t>(zeros), '0');
  // Strip leading zeros, which would make the number octal.
  digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size() - 1));
  return (text.starts_with('-') ? "-" : "") + digits;
}

}  // namespace quorate::config
