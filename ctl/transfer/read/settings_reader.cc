// Reads the two formats with a line NAME=VALUE for each setting: .properties and .env.

#include <algorithm>
#include <charconv>
#include <istream>
#include <string>
#include <string_view>

#include "common/text/utf16.h"
#include "common/text/utf8.h"
#include "ctl/transfer/read/readers.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::string_view kSettingBlanks = " \t";

std::string_view after_blanks(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(kSettingBlanks), text.size()));
}

class SettingLines {
 public:
  explicit SettingLines(TextSource& source) : source_{source}, in_{&source} {}

  // False at the end of the text.
  bool next(std::string& line) {
    ++number_;
    return static_cast<bool>(std::getline(in_, line));
  }
  [[nodiscard]] std::uint64_t number() const { return number_; }

  // `read` makes an entry of a line, and may take further lines. It gets no blank line or comment.
  template <class Read>
  Status for_each(std::string_view comment_marks, Read read, const TakeEntry& take) {
    for (std::string line; next(line); source_.note_token()) {
      const std::string_view text = after_blanks(line);
      if (text.empty() || comment_marks.find(text[0]) != std::string_view::npos) continue;
      const std::uint64_t begin = number_;
      Result<Entry> entry = read(std::string{text}, *this);
      if (Status whole = source_.status(); !whole) return whole;
      if (!entry) return entry.error();
      entry->line = entry->layer = begin;
      if (Status taken = take(std::move(*entry)); !taken) return taken;
    }
    return source_.status();
  }

 private:
  TextSource& source_;
  std::istream in_;
  std::uint64_t number_ = 0;
};

char escaped_character(char letter) {
  if (letter == 'n') return '\n';
  if (letter == 'r') return '\r';
  if (letter == 'f') return '\f';
  return letter == 't' ? '\t' : letter;
}

// ---- .properties

bool is_continued(std::string_view line) {
  const std::size_t backslashes = line.size() - (line.find_last_not_of('\\') + 1);
  return backslashes % 2 == 1;
}

// Takes the \uXXXX at the start of `text`, or the two of a surrogate pair. False if it is
// malformed.
bool take_unicode_escape(std::string_view& text, std::string& out) {
  constexpr std::size_t kEscapeBytes = 6;
  std::string units;
  while (units.size() < 4 && text.starts_with("\\u") && text.size() >= kEscapeBytes) {
    std::uint16_t unit = 0;
    const char* const end = text.data() + kEscapeBytes;
    if (std::from_chars(text.data() + 2, end, unit, 16).ptr != end) return false;
    text.remove_prefix(kEscapeBytes);
    units += {static_cast<char>(unit >> 8), static_cast<char>(unit & 0xff)};
    if (const auto [code, length] = utf16_character(units, std::endian::big); length > 0) {
      append_utf8(code, out);
      return true;
    }
  }
  return false;
}

// Takes the text up to the first of `ends` that has no backslash before it.
bool take_property_text(std::string_view& text, std::string_view ends, std::string& out) {
  while (!text.empty() && ends.find(text[0]) == std::string_view::npos) {
    if (text.starts_with("\\u")) {
      if (!take_unicode_escape(text, out)) return false;
      continue;
    }
    const bool is_escape = text[0] == '\\' && text.size() > 1;
    out += is_escape ? escaped_character(text[1]) : text[0];
    text.remove_prefix(is_escape ? 2 : 1);
  }
  return true;
}

Result<Entry> read_property(std::string line, SettingLines& lines) {
  for (std::string more; is_continued(line);) {
    line.pop_back();
    if (lines.next(more)) line += after_blanks(more);
  }
  Entry entry;
  std::string_view rest = line;
  const bool has_key = take_property_text(rest, "=: \t", entry.key);
  rest = after_blanks(rest);
  entry.is_null = rest.empty();
  if (rest.starts_with('=') || rest.starts_with(':')) rest = after_blanks(rest.substr(1));
  if (has_key && take_property_text(rest, {}, entry.value)) return entry;
  return bad_line(lines.number(),
                  R"(\u needs a character in hexadecimal; write a backslash as \\)");
}

// ---- .env

// `text` begins with the opening quote. The value may span lines.
Result<std::string> read_quoted_value(std::string text, SettingLines& lines) {
  const std::uint64_t begin = lines.number();
  const char quote = text[0];
  const std::string_view escapes = quote == '"' ? "nrt\\\"$" : "'";
  std::string value;
  std::size_t at = 1;
  while (at == text.size() || text[at] != quote) {
    if (at == text.size()) {
      if (!lines.next(text)) return bad_line(begin, "a quote in this line is never closed");
      value += '\n';
      at = 0;
      continue;
    }
    const bool is_escape = text[at] == '\\' && at + 1 < text.size() &&
                           escapes.find(text[at + 1]) != std::string_view::npos;
    value += is_escape ? escaped_character(text[at + 1]) : text[at];
    at += is_escape ? 2 : 1;
  }
  const std::string_view rest = after_blanks(std::string_view{text}.substr(at + 1));
  if (rest.empty() || rest[0] == '#') return value;
  return bad_line(lines.number(), "text follows the closing quote; put the whole value in quotes");
}

Result<Entry> read_variable(const std::string& line, SettingLines& lines) {
  std::string_view rest = line;
  if (rest.starts_with("export ") || rest.starts_with("export\t")) {
    const std::string_view after = after_blanks(rest.substr(rest.find_first_of(kSettingBlanks)));
    if (!after.starts_with('=')) rest = after;
  }
  Entry entry;
  entry.key = rest.substr(0, rest.find_first_of("=: \t"));
  rest = after_blanks(rest.substr(entry.key.size()));
  if (!rest.starts_with('=') && !rest.starts_with(": ")) {
    return bad_line(lines.number(), "expected NAME=VALUE, or a comment that begins with #");
  }
  rest.remove_prefix(1);
  const std::string_view value = after_blanks(rest);
  if (value.starts_with('"') || value.starts_with('\'')) {
    auto quoted = read_quoted_value(std::string{value}, lines);
    if (!quoted) return quoted.error();
    entry.value = std::move(*quoted);
  } else {
    rest = after_blanks(rest.substr(0, std::min(rest.find(" #"), rest.find("\t#"))));
    entry.value = rest.substr(0, rest.find_last_not_of(kSettingBlanks) + 1);
  }
  entry.has_variable = !value.starts_with('\'') && entry.value.find("${") != std::string::npos;
  return entry;
}

}  // namespace

Status read_properties(TextSource& source, const TakeEntry& take) {
  return SettingLines{source}.for_each("#!", read_property, take);
}

Status read_env(TextSource& source, const TakeEntry& take) {
  return SettingLines{source}.for_each("#", read_variable, take);
}

}  // namespace quorate::ctl::transfer
