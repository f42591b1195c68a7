#include "common/text/text_encoding.h"

#include <algorithm>

#include "common/text/utf8.h"

namespace quorate {
namespace {

enum class ByteOrder { little, big };

Error no_text(std::string_view before, const std::string& why) {
  const auto line = std::count(before.begin(), before.end(), '\n') + 1;
  return Error{Code::invalid_argument, "line " + std::to_string(line) + ": " + why};
}

// Unicode 15, section 3.9, D91: characters above U+FFFF are pairs of surrogates.
Result<std::string> from_utf16(std::string_view bytes, ByteOrder order) {
  const auto unit = [&](std::size_t at) -> char32_t {
    const auto first = static_cast<unsigned char>(bytes[at]);
    const auto second = static_cast<unsigned char>(bytes[at + 1]);
    return order == ByteOrder::big ? first << 8 | second : second << 8 | first;
  };
  std::string text;
  std::size_t at = 0;
  while (at + 1 < bytes.size()) {
    char32_t code = unit(at);
    at += 2;
    if (code >= 0xd800 && code <= 0xdfff) {
      const char32_t low = at + 1 < bytes.size() ? unit(at) : 0;
      if (code > 0xdbff || low < 0xdc00 || low > 0xdfff) {
        return no_text(text, "half a character in UTF-16");
      }
      code = 0x10000 + ((code & 0x3ff) << 10 | (low & 0x3ff));
      at += 2;
    }
    append_utf8(code, text);
  }
  if (at != bytes.size()) return no_text(text, "half a character in UTF-16");
  return text;
}

}  // namespace

Result<std::string> decode_text(std::string_view bytes) {
  if (bytes.starts_with("\xff\xfe")) return from_utf16(bytes.substr(2), ByteOrder::little);
  if (bytes.starts_with("\xfe\xff")) return from_utf16(bytes.substr(2), ByteOrder::big);
  if (bytes.starts_with("\xef\xbb\xbf")) bytes.remove_prefix(3);
  for (std::size_t at = 0; at < bytes.size();) {
    const std::size_t length = utf8_length(bytes.substr(at));
    if (length == 0) {
      return no_text(bytes.substr(0, at), "this is not UTF-8; save the file in that encoding");
    }
    at += length;
  }
  return std::string{bytes};
}

}  // namespace quorate
