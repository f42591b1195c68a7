#include "ctl/v3/output/readable_json.h"

#include <cstdint>

#include <fmt/format.h>

#include "common/json/base64.h"
#include "common/text/printable.h"
#include "common/text/utf8.h"

namespace quorate::ctl::v3 {
namespace {

// RFC 8259, section 7: a character above U+FFFF is written as a pair of surrogates.
std::string json_escape(std::uint32_t code) {
  if (code == '"') return "\\\"";
  if (code == '\\') return "\\\\";
  if (code == '\n') return "\\n";
  if (code == '\r') return "\\r";
  if (code == '\t') return "\\t";
  if (code <= 0xffff) return fmt::format("\\u{:04x}", code);
  code -= 0x10000;
  return fmt::format("\\u{:04x}\\u{:04x}", 0xd800 + (code >> 10), 0xdc00 + (code & 0x3ff));
}

}  // namespace

void append_json_text(std::string_view text, std::string& out) {
  out += '"';
  while (!text.empty()) {
    std::size_t plain = 0;
    for (const char c : text) {
      if (c < ' ' || c > '~' || c == '"' || c == '\\') break;
      ++plain;
    }
    out += text.substr(0, plain);
    text.remove_prefix(plain);
    if (text.empty()) break;
    const std::size_t length = utf8_length(text);
    const char32_t code = utf8_character(text);
    if (length > 1 && is_printable(code)) {
      out += text.substr(0, length);
    } else {
      out += json_escape(code);
    }
    text.remove_prefix(length);
  }
  out += '"';
}

void append_bytes_member(std::string_view name, std::string_view bytes, std::string& out) {
  out += '"';
  out += name;
  if (is_utf8(bytes)) {
    out += "\":";
    append_json_text(bytes, out);
    return;
  }
  out += "_base64\":\"";
  json::append_base64(bytes, out);
  out += '"';
}

}  // namespace quorate::ctl::v3
