#include "ctl/transfer/yaml_scalar.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>

#include <fmt/format.h>

#include "common/text/printable.h"
#include "common/text/utf8.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::string_view kBlockIndent = "    ";

// The words that YAML 1.1 reads as a boolean or as null.
bool is_yaml_word(std::string_view text) {
  static constexpr auto kWords = std::to_array<std::string_view>(
      {"y", "n", "yes", "no", "on", "off", "true", "false", "null"});
  return std::ranges::any_of(kWords, [&](std::string_view word) {
    return std::ranges::equal(text, word, [](unsigned char a, char b) { return (a | 0x20) == b; });
  });
}

// Every number and date begins with a digit, a sign or a dot. Some readers take e3 for one too.
bool may_be_plain(std::string_view text) {
  const auto is_simple = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '/' || c == '_' || c == '-' || c == '.';
  };
  return !text.empty() &&
         (std::isalpha(static_cast<unsigned char>(text[0])) != 0 || text[0] == '/') &&
         text.find_first_not_of("eE-0123456789") != std::string_view::npos &&
         std::ranges::all_of(text, is_simple) && !is_yaml_word(text);
}

bool is_shown(char32_t code) {
  return code < 0x80 ? code >= ' ' && code <= '~' : is_printable(code);
}

bool has_only_shown_lines(std::string_view text) {
  for (; !text.empty(); text.remove_prefix(utf8_length(text))) {
    if (text[0] != '\n' && !is_shown(utf8_character(text))) return false;
  }
  return true;
}

// Editors remove blanks at the ends of lines, and empty lines at the end of a file.
bool may_be_block(std::string_view text) {
  return text[0] != ' ' && text[0] != '\n' && !text.ends_with(' ') && !text.ends_with("\n\n") &&
         text.find(" \n") == std::string_view::npos;
}

void append_block(std::string_view text, std::string& out) {
  out += text.ends_with('\n') ? "|" : "|-";
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    out += '\n';
    if (!line.empty()) out.append(kBlockIndent).append(line);
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
}

void append_single_quoted(std::string_view text, std::string& out) {
  out += '\'';
  for (const char c : text) out.append(c == '\'' ? 2 : 1, c);
  out += '\'';
}

// Unlike JSON, YAML has no pairs of surrogates.
void append_double_quoted(std::string_view text, std::string& out) {
  out += '"';
  for (std::size_t length = 0; !text.empty(); text.remove_prefix(length)) {
    length = utf8_length(text);
    const std::uint32_t code = utf8_character(text);
    if (code == '"' || code == '\\') out += '\\';
    if (is_shown(code)) {
      out += text.substr(0, length);
    } else if (code == '\n' || code == '\r' || code == '\t') {
      out += code == '\n' ? "\\n" : code == '\r' ? "\\r" : "\\t";
    } else {
      out += code <= 0xffff ? fmt::format("\\u{:04x}", code) : fmt::format("\\U{:08x}", code);
    }
  }
  out += '"';
}

}  // namespace

void append_yaml_scalar(std::string_view text, std::string& out) {
  const bool has_lines = text.find('\n') != std::string_view::npos;
  const bool has_quotes = text.find_first_of("\"\\") != std::string_view::npos;
  if (may_be_plain(text)) {
    out += text;
  } else if (has_lines && may_be_block(text) && has_only_shown_lines(text)) {
    append_block(text, out);
  } else if (!has_lines && has_quotes && has_only_shown_lines(text)) {
    append_single_quoted(text, out);
  } else {
    append_double_quoted(text, out);
  }
  out += '\n';
}

}  // namespace quorate::ctl::transfer
