#include "ctl/completion/typed_line.h"

#include <cctype>
#include <utility>

namespace quorate::ctl::completion {
namespace {

bool is_among(char c, std::string_view characters) {
  return characters.find(c) != std::string_view::npos;
}

bool needs_backslash(char c, char open_quote) {
  if (open_quote != 0) return open_quote == '"' && is_among(c, "$`\"\\");
  const auto byte = static_cast<unsigned char>(c);
  return byte < 0x80 && std::isalnum(byte) == 0 && !is_among(c, "%+,-./:_");
}

}  // namespace

TypedLine read_typed_line(std::string_view line) {
  TypedLine out;
  bool is_in_word = false;
  for (const char c : line) {
    if (std::exchange(out.ends_in_backslash, false)) {
      if (c == '\n') continue;
      if (out.open_quote == '"' && !needs_backslash(c, '"')) out.current += '\\';
      out.current += c;
    } else if (c == '\\' && out.open_quote != '\'') {
      out.ends_in_backslash = true;
      continue;
    } else if (out.open_quote != 0 ? c == out.open_quote : is_among(c, "'\"")) {
      out.open_quote = out.open_quote != 0 ? '\0' : c;
    } else if (out.open_quote == 0 && is_among(c, " \t\n")) {
      if (std::exchange(is_in_word, false)) out.words.push_back(std::exchange(out.current, {}));
      out.has_expansion = false;
      continue;
    } else {
      if (out.open_quote != '\'' && is_among(c, "$`")) out.has_expansion = true;
      out.current += c;
    }
    is_in_word = true;
  }
  return out;
}

std::optional<std::string> continuation(const TypedLine& line, std::string_view rest) {
  std::string out;
  for (const char c : rest) {
    // Nothing escapes a quote in single quotes, or bash's history expansion in double quotes.
    if ((line.open_quote == '\'' && c == '\'') || (line.open_quote == '"' && c == '!')) return {};
    if (needs_backslash(c, line.open_quote)) out += '\\';
    out += c;
  }
  if (!line.ends_in_backslash) return out;
  if (!out.starts_with('\\')) return {};
  return out.substr(1);
}

}  // namespace quorate::ctl::completion
