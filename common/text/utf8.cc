#include "common/text/utf8.h"

#include <cstdint>
#include <cstring>
#include <iterator>

#include <boost/locale/utf.hpp>

#include "common/ensure.h"

namespace quorate {

using boost::locale::utf::is_valid_codepoint;
using Utf8Codec = boost::locale::utf::utf_traits<char>;

std::size_t utf8_length(std::string_view bytes) {
  auto end = bytes.begin();
  if (!is_valid_codepoint(Utf8Codec::decode(end, bytes.end()))) return 0;
  return static_cast<std::size_t>(end - bytes.begin());
}

char32_t utf8_character(std::string_view bytes) {
  auto first = bytes.begin();
  const char32_t character = Utf8Codec::decode(first, bytes.end());
  ENSURE(is_valid_codepoint(character));
  return character;
}

void append_utf8(char32_t code, std::string& out) {
  ENSURE(code <= 0x10ffff);
  Utf8Codec::encode(is_valid_codepoint(code) ? code : kReplacementCharacter,
                    std::back_inserter(out));
}

bool is_utf8(std::string_view text) {
  // Most text is ASCII, of which one test passes eight bytes.
  constexpr std::uint64_t kHighBits = 0x8080'8080'8080'8080;
  while (!text.empty()) {
    std::uint64_t word = kHighBits;
    if (text.size() >= sizeof word) std::memcpy(&word, text.data(), sizeof word);
    const std::size_t length = (word & kHighBits) == 0 ? sizeof word : utf8_length(text);
    if (length == 0) return false;
    text.remove_prefix(length);
  }
  return true;
}

std::string mend_utf8(std::string_view text) {
  std::string mended;
  while (!text.empty()) {
    const std::size_t length = utf8_length(text);
    if (length == 0) {
      append_utf8(kReplacementCharacter, mended);
      text.remove_prefix(1);
    } else {
      mended += text.substr(0, length);
      text.remove_prefix(length);
    }
  }
  return mended;
}

}  // namespace quorate
