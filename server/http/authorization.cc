#include "server/http/authorization.h"

#include <algorithm>

#include "common/json/base64.h"

namespace quorate::http {

std::optional<std::string_view> after_scheme(std::string_view value, std::string_view scheme) {
  const std::string_view word = value.substr(0, value.find(' '));
  if (!std::ranges::equal(word, scheme, [](char a, char b) { return (a | 0x20) == b; })) return {};
  return value.substr(std::min(value.find_first_not_of(' ', word.size()), value.size()));
}

std::optional<BasicLogin> parse_basic(std::string_view value) {
  const auto encoded = after_scheme(value, "basic");
  std::string text;
  if (!encoded || json::decode_base64(*encoded, text)) return {};
  const std::size_t colon = text.find(':');
  if (colon == std::string::npos) return {};
  return BasicLogin{text.substr(0, colon), text.substr(colon + 1)};
}

}  // namespace quorate::http
