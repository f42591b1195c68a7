#include "ctl/transfer/yaml_scalar.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>

#include <fmt/format.h>

#include "common/text/printable.h"
#include "common/text/utf8.h"
#include "ctl/transfer/read/byte_set.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::string_view kBlockIndent = "    ";
constexpr ByteSet kInPlainScalar = kAlphanumeric.with("/_-.");
constexpr ByteSet kInAsciiLines = kPrintableAscii.with("\n");
constexpr ByteSet kPlainInSingleQuotes = kAllBytes.without("'");
constexpr ByteSet kPlainInDoubleQuotes = kPrintableAscii.without("\"\\");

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
  return !text.empty() &&
         (std::isalpha(static_cast<unsigned char>(text[0])) != 0 || text[0] == '/') &&
         text.find_first_not_of("eE-0123456789") != std::string_view::npos &&
         kInPlainScalar.has_all(text) && !is_yaml_word(text);
}

bool has_only_shown_lines(std::string_view text) {
  for (;; text.remove_prefix(utf8_length(text))) {
    text.remove_prefix(kInAsciiLines.run(text));
    if (text.empty()) return true;
    if (!is_printable(utf8_character(text))) return false;
  }
}

// Editors remove blanks at the ends of lines, and empty lines at the end of a file.
bool may_be_block(std::string_view text) {
  if (text[0] == ' ' || text[0] == '\n' || text.ends_with(' ')) return false;
  for (auto end = text.find('\n'); end != text.npos; end = text.find('\n', end + 1)) {
    if (text[end - 1] == ' ') return false;
  }
  return !text.ends_with("\n\n");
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
  append_escaped(text, kPlainInSingleQuotes, out, [](auto, Appender& to) { to << "''"; });
  out += '\'';
}

// Unlike JSON, YAML has no pairs of surrogates.
void escape_in_yaml(std::string_view character, Appender& out) {
  const char first = character[0];
  if (first == '"' || first == '\\') {
    out << '\\' << first;
  } else if (first == '\n' || first == '\r' || first == '\t') {
    out << '\\' << (first == '\n' ? 'n' : first == '\r' ? 'r' : 't');
  } else if (const std::uint32_t code = utf8_character(character); is_printable(code)) {
    out << character;
  } else {
    out << (code <= 0xffff ? fmt::format("\\u{:04x}", code) : fmt::format("\\U{:08x}", code));
  }
}

void append_double_quoted(std::string_view text, std::string& out) {
  out += '"';
  append_escaped(text, kPlainInDoubleQuotes, out, escape_in_yaml);
  out += '"';
}

}  // namespace

void append_yaml_scalar(std::string_view text, std::string& out) {
  const bool has_lines = text.find('\n') != std::string_view::npos;
  const bool has_quotes = text.find('"') != text.npos || text.find('\\') != text.npos;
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
