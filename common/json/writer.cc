#include "common/json/writer.h"

#include <cmath>

#include <fmt/format.h>

#include "common/json/base64.h"
#include "common/text/utf8.h"

namespace quorate::json {

void append_base64_string(std::string_view bytes, std::string& out) {
  append_base64(bytes, out += '"');
  out += '"';
}

void append_bytes_member(std::string_view name, std::string_view bytes, Appender& out,
                         Escape escape) {
  out << '"' << name;
  if (is_utf8(bytes)) return append_string(bytes, out << "\":", escape);
  out << "_base64\":" << text_of(Base64{bytes});
}

void append_double(double number, std::string& out) {
  const std::string text = std::isfinite(number) ? fmt::format("{}", number) : "null";
  out += text;
  if (text.find_first_not_of("-0123456789") == std::string::npos) out += ".0";
}

Object& Object::add_bytes(std::string_view name, std::string_view bytes) {
  begin_member();
  Appender out{text_};
  append_bytes_member(name, bytes, out, escape_);
  out << '}';
  return *this;
}

// Takes the closing brace away.
void Object::begin_member() {
  text_.pop_back();
  if (text_.size() > 1) text_ += ',';
}

}  // namespace quorate::json
