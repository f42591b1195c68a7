#include "common/json/base64.h"

#include <algorithm>
#include <cstdint>

#include <absl/strings/escaping.h>
#include <absl/strings/str_replace.h>

namespace quorate::json {
namespace {

constexpr std::string_view kAlphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

bool is_line_break(char c) {
  return c == '\n' || c == '\r';
}

// Abseil skips all white space, and takes a dot for padding. Go refuses both.
bool is_refused_by_go(char c) {
  return c == '.' || (c <= ' ' && !is_line_break(c));
}

// Requires: `text` is malformed.
std::size_t error_offset(std::string_view text) {
  std::size_t at = 0;
  std::size_t digits = 0;
  for (; at < text.size() && text[at] != '='; ++at) {
    if (is_line_break(text[at])) continue;
    if (kAlphabet.find(text[at]) == text.npos && text[at] != '-' && text[at] != '_') return at;
    ++digits;
  }
  if (at == text.size()) return at - 1;  // the last group has only one digit
  if (digits % 4 < 2) return at;
  const auto after = [text](std::size_t padding) {
    return std::min(text.find_first_not_of("\r\n", padding + 1), text.size());
  };
  const std::size_t next = after(at);
  if (digits % 4 == 3 || next == text.size()) return next;
  return text[next] == '=' ? after(next) : next - 1;
}

}  // namespace

// Abseil's encoder cannot append, so it would allocate a string for each key of a response.
void append_base64(std::string_view bytes, std::string& out) {
  std::size_t to = out.size();
  out.resize(to + (bytes.size() + 2) / 3 * 4, '=');
  const auto byte = [&bytes](std::size_t i) -> std::uint32_t {
    return i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 0;
  };
  for (std::size_t from = 0; from < bytes.size(); from += 3) {
    const std::uint32_t group = byte(from) << 16 | byte(from + 1) << 8 | byte(from + 2);
    out[to++] = kAlphabet[group >> 18];
    out[to++] = kAlphabet[group >> 12 & 63];
    if (from + 1 < bytes.size()) out[to++] = kAlphabet[group >> 6 & 63];
    if (from + 2 < bytes.size()) out[to++] = kAlphabet[group & 63];
  }
}

std::optional<std::size_t> decode_base64(std::string_view text, std::string& out) {
  const absl::string_view digits{text.data(), text.size()};
  if (!absl::Base64Unescape(digits, &out) &&
      !absl::Base64Unescape(absl::StrReplaceAll(digits, {{"-", "+"}, {"_", "/"}}), &out)) {
    return error_offset(text);
  }
  // Abseil has skipped nothing if only padding follows the number of digits that `out` needs.
  const bool is_compact = text.find_first_not_of('=', (out.size() * 4 + 2) / 3) == text.npos;
  if (is_compact || std::ranges::none_of(text, is_refused_by_go)) return std::nullopt;
  return error_offset(text);
}

}  // namespace quorate::json
