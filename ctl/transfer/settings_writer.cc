#include "ctl/transfer/settings_writer.h"

#include <algorithm>
#include <cctype>
#include <cstdint>

#include <fmt/format.h>

#include "common/text/text_encoding.h"
#include "common/text/utf8.h"

namespace quorate::ctl::transfer {
namespace {

bool has_any(std::string_view text, std::string_view characters) {
  return text.find_first_of(characters) != std::string_view::npos;
}

bool is_alphanumeric_or(std::string_view text, std::string_view others) {
  return std::ranges::all_of(text, [others](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || has_any(others, {&c, 1});
  });
}

// The characters of `special` get a backslash.
void append_property_text(std::string_view text, std::string_view special, std::string& out) {
  for (std::size_t at = 0; at < text.size(); at += utf8_length(text.substr(at))) {
    const std::uint32_t code = utf8_character(text.substr(at));
    // Readers skip spaces at the start, and editors remove those at the end.
    const bool is_outer_space = code == ' ' && (at == 0 || at + 1 == text.size());
    if (code == '\n' || code == '\r' || code == '\t') {
      out += code == '\n' ? "\\n" : code == '\r' ? "\\r" : "\\t";
    } else if (code > 0xffff) {
      out += fmt::format("\\u{:04X}\\u{:04X}", 0xd7c0 + (code >> 10), 0xdc00 + (code & 0x3ff));
    } else if (code < ' ' || code > '~' || is_outer_space) {
      out += fmt::format("\\u{:04X}", code);
    } else {
      if (has_any(special, text.substr(at, 1))) out += '\\';
      out += text[at];
    }
  }
}

// The readers have no escapes for these in common. A line loses a byte-order mark at its start.
bool has_control_character(std::string_view value) {
  return value.find(std::string{'\n'}.append(kUtf8Mark)) != std::string_view::npos ||
         std::ranges::any_of(value,
                             [](unsigned char c) { return c < ' ' && c != '\n' && c != '\t'; });
}

}  // namespace

void append_property(std::string_view name, std::string_view value, std::string& out) {
  // import takes a file that begins with one of these for another format.
  if (has_any(name.substr(0, 1), "{[-`<")) out += '\\';
  append_property_text(name, "\\ =:#!", out);
  out += '=';
  append_property_text(value, "\\", out);
  out += '\n';
}

Result<Portability> append_variable(std::string_view name, std::string_view value,
                                    std::string& out) {
  const auto cannot = [](const char* why) { return Error{Code::invalid_argument, why}; };
  if (!is_alphanumeric_or(name, "_.-") || name[0] == '-') {
    return cannot("a name after the prefix may have only letters, digits, _, . and -");
  }
  if (has_control_character(value)) return cannot("the value has a control character");
  bool is_portable = !has_any(name, ".-") && !has_any(name.substr(0, 1), "0123456789");
  // Within single quotes, some readers take \' and \\ for escapes.
  const bool fits_single_quotes = !has_any(value, "'") && !value.ends_with('\\') &&
                                  value.find("\\\\") == std::string_view::npos;
  std::string text;
  if (is_alphanumeric_or(value, "_-.,:/@%+=")) {
    text = value;
  } else if (fits_single_quotes) {
    text = fmt::format("'{}'", value);
  } else if (has_any(value, "`")) {  // a shell would run it, and only a shell knows its escape
    return cannot("the value has a backquote, and does not fit in single quotes");
  } else {
    text = '"';
    for (const char c : value) {
      const bool is_special = c == '"' || c == '\\' || c == '$';
      if (is_special) text += '\\';
      text += c;
      is_portable = is_portable && !is_special;
    }
    text += '"';
  }
  out.append(name).append("=").append(text).append("\n");
  return is_portable ? Portability::portable : Portability::limited;
}

}  // namespace quorate::ctl::transfer
