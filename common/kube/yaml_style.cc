#include "common/kube/yaml_style.h"

#include <algorithm>
#include <array>
#include <string>

#include "common/text/go_text.h"
#include "common/text/printable.h"
#include "common/text/utf8.h"

namespace quorate::kube {
namespace {

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_letter(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= 0x80 || ((byte | 0x20) >= 'a' && (byte | 0x20) <= 'z');
}

// Each method removes what it has matched.
struct Pattern {
  std::string_view rest;

  bool one_of(std::string_view characters) {
    if (rest.empty() || characters.find(rest[0]) == std::string_view::npos) return false;
    rest.remove_prefix(1);
    return true;
  }
  bool digits(std::size_t min = 1, std::size_t max = SIZE_MAX) {
    std::size_t count = 0;
    while (count < rest.size() && count < max && is_digit(rest[count])) ++count;
    rest.remove_prefix(count);
    return count >= min;
  }
};

// Also the numbers of base 60, such as 12:30.
bool is_decimal(Pattern text) {
  text.one_of("+-");
  const bool has_whole = text.digits();
  while (has_whole && text.one_of(":")) {
    const std::string_view part = text.rest;
    if (!text.digits(1, 2) || (part.size() - text.rest.size() == 2 && part[0] > '5')) return false;
  }
  const bool has_fraction = text.one_of(".") && text.digits();
  if (!has_whole && !has_fraction) return false;
  if (text.one_of("eE")) {
    text.one_of("+-");
    if (!text.digits()) return false;
  }
  return text.rest.empty();
}

bool is_timestamp(Pattern text) {
  const auto part = [&](std::string_view mark) { return text.one_of(mark) && text.digits(1, 2); };
  if (!text.digits(4, 4) || !part("-") || !part("-")) return false;
  if (text.rest.empty()) return true;
  if (!part("Tt ") || !part(":") || !part(":")) return false;
  if (text.one_of(".") && !text.digits()) return false;
  return text.rest.empty() || text.rest == "Z" || (part("+-") && part(":") && text.rest.empty());
}

// Whether a reader of YAML 1.1 would take the plain text for something else than a string.
bool has_other_type(std::string_view text) {
  static constexpr std::string_view kWords =
      " y Y yes Yes YES n N no No NO on On ON off Off OFF true True TRUE false False FALSE ~ null"
      " Null NULL << = .nan .NaN .NAN .inf .Inf .INF +.inf +.Inf +.INF -.inf -.Inf -.INF ";
  if (text.empty()) return true;
  if (text.size() <= 5 && text.find(' ') == std::string_view::npos) {
    for (auto at = kWords.find(text); at != std::string_view::npos; at = kWords.find(text, ++at)) {
      if (kWords[at - 1] == ' ' && kWords[at + text.size()] == ' ') return true;
    }
  }
  if (!is_digit(text[0]) && text[0] != '+' && text[0] != '-' && text[0] != '.') return false;
  std::string number{text};
  std::erase(number, '_');
  return is_timestamp({text}) || is_decimal({number}) || parse_go_int(number).has_value() ||
         parse_go_uint(number).has_value();
}

bool begins_with_indicator(std::string_view text) {
  if (is_letter(text[0])) return false;
  if (text.starts_with("---") || text.starts_with("...")) return true;
  if (text[0] == '?' || text[0] == '-') return text.size() == 1 || text[1] == ' ';
  return std::string_view{" #,[]{}&*!|>'\"%@`"}.find(text[0]) != std::string_view::npos;
}

}  // namespace

bool is_escaped_in_yaml(char32_t code) {
  if (code < 0x80) return code < ' ' || code == 0x7f;
  return code > 0xffff || (code != 0xa0 && !is_printable(code));
}

YamlStyle yaml_style_of(std::string_view text) {
  bool has_lines = false;
  bool has_indicator = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    const auto byte = static_cast<unsigned char>(c);
    if (byte > ':' && byte < 0x7f) continue;
    const bool follows_blank = at > 0 && text[at - 1] == ' ';
    if (c == '\n') {
      if (follows_blank) return YamlStyle::double_quoted;
      has_lines = true;
    } else if (byte >= 0x80) {
      if (is_escaped_in_yaml(utf8_character(text.substr(at)))) return YamlStyle::double_quoted;
      at += utf8_length(text.substr(at)) - 1;
    } else if (is_escaped_in_yaml(byte)) {
      return YamlStyle::double_quoted;
    }
    has_indicator |= c == ':' && (at + 1 == text.size() || text[at + 1] == ' ');
    has_indicator |= c == '#' && follows_blank;
  }
  if (has_lines) return text.ends_with(' ') ? YamlStyle::double_quoted : YamlStyle::block;
  if (has_other_type(text)) return YamlStyle::double_quoted;
  const bool needs_quotes = has_indicator || text.ends_with(' ') || begins_with_indicator(text);
  return needs_quotes ? YamlStyle::single_quoted : YamlStyle::plain;
}

bool fits_yaml_block(std::string_view text) {
  if (text.find('\n') == std::string_view::npos) return false;
  for (; !text.empty(); text.remove_prefix(utf8_length(text))) {
    const char32_t code = utf8_character(text);
    if (code != '\n' && code != '\t' && is_escaped_in_yaml(code) && !is_printable(code))
      return false;
  }
  return true;
}

bool is_yaml_key_before(std::string_view a, std::string_view b) {
  std::size_t at = 0;
  while (at < a.size() && at < b.size() && a[at] == b[at]) ++at;
  if (at == a.size() || at == b.size()) return a.size() < b.size();
  const bool is_lower = static_cast<unsigned char>(a[at]) < static_cast<unsigned char>(b[at]);
  if (is_letter(a[at]) && is_letter(b[at])) return is_lower;
  if (is_letter(a[at]) || is_letter(b[at])) return is_letter(b[at]);
  std::uint64_t start = 0;  // 1 if a zero here is not a leading one
  if (a[at] == '0' || b[at] == '0') {
    for (std::size_t i = at; i > 0 && is_digit(a[i - 1]); --i) start |= a[i - 1] != '0' ? 1U : 0U;
  }
  const auto number_and_end = [&](std::string_view key) {
    std::array<std::uint64_t, 2> found{start, at};
    for (auto& [number, end] = found; end < key.size() && is_digit(key[end]); ++end) {
      number = number * 10 + static_cast<unsigned>(key[end] - '0');
    }
    return found;
  };
  const auto of_a = number_and_end(a);
  const auto of_b = number_and_end(b);
  return of_a != of_b ? of_a < of_b : is_lower;
}

}  // namespace quorate::kube
