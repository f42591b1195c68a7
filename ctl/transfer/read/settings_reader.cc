// Reads the two formats with a line NAME=VALUE for each setting: .properties and .env.

#include <algorithm>
#include <cctype>
#include <charconv>
#include <istream>
#include <string>
#include <string_view>
#include <utility>

#include <boost/locale/utf.hpp>

#include "common/text/utf8.h"
#include "ctl/transfer/read/readers.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::string_view kSettingBlanks = " \t";

std::string_view after_blanks(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(kSettingBlanks), text.size()));
}

// Only Spring gives these comments a meaning.
bool is_document_separator(std::string_view line) {
  return (line.starts_with("#---") || line.starts_with("!---")) &&
         after_blanks(line.substr(4)).empty();
}

class SettingLines {
 public:
  explicit SettingLines(TextSource& source) : source_{source}, in_{&source} {}

  // False at the end of the text.
  bool next(std::string& line) {
    line = std::exchange(put_back_, {});
    if (!line.empty()) return true;
    ++number_;
    return static_cast<bool>(std::getline(in_, line));
  }
  // next() will return this text, as a part of the current line.
  void put_back(std::string text) { put_back_ = std::move(text); }
  [[nodiscard]] std::uint64_t number() const { return number_; }

  // `read` makes an entry of a line, and may take further lines. It gets no blank line or comment.
  template <class Read>
  Status for_each(std::string_view comment_marks, Read read, const TakeEntry& take) {
    for (std::string line; next(line); source_.note_token()) {
      const std::string_view text = after_blanks(line);
      if (is_document_separator(line)) ++document_;
      if (text.empty() || comment_marks.find(text[0]) != std::string_view::npos) continue;
      if (text.starts_with("<<<<<<< ")) return bad_line(number_, "resolve this merge conflict");
      if (text.starts_with("<?xml ") || text.starts_with("<!DOCTYPE ")) {
        return bad_line(number_, "XML and HTML are not supported; write lines of NAME=VALUE");
      }
      const std::uint64_t begin = number_;
      Result<Entry> entry = read(std::string{text}, *this);
      if (Status whole = source_.status(); !whole) return whole;
      if (!entry) return entry.error();
      entry->line = entry->layer = begin;
      entry->document = document_;
      if (Status taken = take(std::move(*entry)); !taken) return taken;
    }
    return source_.status();
  }

 private:
  TextSource& source_;
  std::istream in_;
  std::string put_back_;
  std::uint64_t number_ = 0;
  std::uint64_t document_ = 0;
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
  std::u16string units;
  while (units.size() < 2 && text.starts_with("\\u") && text.size() >= kEscapeBytes) {
    std::uint16_t unit = 0;
    const char* const end = text.data() + kEscapeBytes;
    if (std::from_chars(text.data() + 2, end, unit, 16).ptr != end) return false;
    text.remove_prefix(kEscapeBytes);
    units += static_cast<char16_t>(unit);
    auto first = units.begin();
    const char32_t code = boost::locale::utf::utf_traits<char16_t>::decode(first, units.end());
    if (boost::locale::utf::is_valid_codepoint(code)) {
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

// True if Compose or a shell would replace the start of `text`.
bool begins_expansion(std::string_view text) {
  if (!text.starts_with('$') || text.size() == 1) return text.starts_with('`');
  return std::isalnum(static_cast<unsigned char>(text[1])) != 0 ||
         std::string_view{"{($_@*#?!-"}.find(text[1]) != std::string_view::npos;
}

// False for the comments of other formats (;A=1, //A=1), for quotes, and for A+=1 and A?=1.
bool may_name_variable(std::string_view name) {
  return name.find_first_of(";\"'") == std::string_view::npos && !name.starts_with("//") &&
         !name.ends_with('+') && !name.ends_with('?');
}

// True for NAME= as a shell accepts it.
bool begins_assignment(std::string_view text) {
  const auto end =
      std::ranges::find_if(text, [](unsigned char c) { return std::isalnum(c) == 0 && c != '_'; });
  return end != text.begin() && end != text.end() && *end == '=' &&
         std::isdigit(static_cast<unsigned char>(text[0])) == 0;
}

// `rest` follows a value. If it sets another variable, that one is read next.
bool take_next_variable(std::string_view rest, SettingLines& lines) {
  const std::string_view next = after_blanks(rest);
  if (next.size() == rest.size() || !begins_assignment(next)) return false;
  lines.put_back("export " + std::string{next});
  return true;
}

// True if a shell would not take this text without quotes as it is. Without `export`, values such
// as My App or ?a=1&b=2 show that the file is for Compose, because no shell could use them.
bool has_shell_syntax(std::string_view value, bool is_exported) {
  const std::size_t blank = std::min(value.find_first_of(kSettingBlanks), value.size());
  return value.find_first_of(is_exported ? " \t\\\"';&|<>()" : "\\\"';") !=
             std::string_view::npos ||
         begins_assignment(after_blanks(value.substr(blank))) || value.starts_with('~') ||
         value.find(":~") != std::string_view::npos;
}

// `text` begins with the opening quote. The value may span lines.
Status read_quoted_value(std::string text, SettingLines& lines, Entry& entry) {
  const std::uint64_t begin = lines.number();
  const char quote = text[0];
  const std::string_view escapes = quote == '"' ? "nrt\\\"$" : "'";
  std::string& value = entry.value;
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
    if (quote == '"' && begins_expansion(std::string_view{text}.substr(at)))
      entry.has_variable = true;
    // A shell joins the lines at a backslash, and has no escapes within single quotes.
    if (quote == '"' ? text[at] == '\\' && at + 1 == text.size() : is_escape)
      entry.has_shell_syntax = true;
    value += is_escape ? escaped_character(text[at + 1]) : text[at];
    at += is_escape ? 2 : 1;
  }
  if (take_next_variable(std::string_view{text}.substr(at + 1), lines)) return {};
  const std::string_view rest = after_blanks(std::string_view{text}.substr(at + 1));
  if (rest.empty() || rest[0] == '#') return {};
  return bad_line(lines.number(), "text follows the closing quote; put the whole value in quotes");
}

Result<Entry> read_variable(const std::string& line, SettingLines& lines) {
  std::string_view rest = line;
  if (rest.starts_with("export ") || rest.starts_with("export\t")) {
    const std::string_view after = after_blanks(rest.substr(rest.find_first_of(kSettingBlanks)));
    if (!after.starts_with('=')) rest = after;
  }
  const bool is_for_shell = begins_assignment(rest);
  const bool is_exported = is_for_shell && rest.size() < line.size();
  Entry entry;
  entry.key = rest.substr(0, rest.find_first_of("=: \t"));
  rest = after_blanks(rest.substr(entry.key.size()));
  if ((!rest.starts_with('=') && !rest.starts_with(": ")) || !may_name_variable(entry.key)) {
    return bad_line(lines.number(), "expected NAME=VALUE, or a comment that begins with #");
  }
  rest.remove_prefix(1);
  const std::string_view value = after_blanks(rest);
  if (value.starts_with('"') || value.starts_with('\'')) {
    const Status quoted = read_quoted_value(std::string{value}, lines, entry);
    if (!quoted) return quoted.error();
    return entry;
  }
  // Without `export`, DSN=host=db user=app is one value, as in Compose.
  const std::string_view word = rest.substr(0, rest.find_first_of(kSettingBlanks));
  if (is_exported && word.find_first_of("\\\"'`(") == std::string_view::npos &&
      take_next_variable(rest.substr(word.size()), lines)) {
    rest = word;
  }
  rest = rest.substr(0, std::min(rest.find(" #"), rest.find("\t#")));
  rest = rest.substr(0, rest.find_last_not_of(kSettingBlanks) + 1);
  entry.has_shell_syntax = is_for_shell && has_shell_syntax(rest, is_exported);
  entry.value = after_blanks(rest);
  if (entry.value.ends_with(" \\")) {
    return bad_line(lines.number(),
                    "a backslash does not continue a line; put the value in quotes");
  }
  for (; !rest.empty() && !entry.has_variable; rest.remove_prefix(1)) {
    entry.has_variable = begins_expansion(rest);
  }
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
