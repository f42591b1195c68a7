#include "common/text/text_encoding.h"

#include <algorithm>
#include <array>
#include <utility>

#include <boost/endian/conversion.hpp>
#include <boost/locale/utf.hpp>

#include "common/text/utf8.h"

namespace quorate {
namespace {

namespace utf = boost::locale::utf;

constexpr char32_t kMarkCharacter = 0xfeff;

std::optional<std::endian> marked_utf16(std::string_view bytes) {
  if (bytes.starts_with("\xff\xfe")) return std::endian::little;
  if (bytes.starts_with("\xfe\xff")) return std::endian::big;
  return std::nullopt;
}

// The first character of `bytes` and its size, or else utf::illegal or utf::incomplete.
std::pair<char32_t, std::size_t> first_character(std::string_view bytes,
                                                 std::optional<std::endian> utf16) {
  if (!utf16) {
    auto end = bytes.begin();
    const char32_t code = utf::utf_traits<char>::decode(end, bytes.end());
    return {code, end - bytes.begin()};
  }
  std::array<char16_t, 2> units{};
  const std::size_t count = bytes.copy(reinterpret_cast<char*>(units.data()), sizeof units) / 2;
  if (utf16 != std::endian::native) {
    for (char16_t& unit : units) boost::endian::endian_reverse_inplace(unit);
  }
  char16_t* end = units.data();
  const char32_t code = utf::utf_traits<char16_t>::decode(end, units.data() + count);
  return {code, 2 * (end - units.data())};
}

}  // namespace

bool has_byte_order_mark(std::string_view bytes) {
  return bytes.starts_with(kUtf8Mark) || marked_utf16(bytes);
}

Status TextDecoder::decode(std::string_view bytes, std::string& text) {
  const bool is_last = bytes.empty();
  std::string_view rest = pending_.append(bytes);
  if (!is_begun_ && !is_last && (rest == "\xff" || rest == "\xfe")) return {};  // half a mark
  if (!std::exchange(is_begun_, true)) utf16_ = marked_utf16(rest);
  const auto refuse = [&](const char* why) {
    end_lines(text);
    return Error{Code::invalid_argument, why};
  };
  while (!rest.empty()) {
    // A file for `import` may have gigabytes, most of them in runs that need no decoding.
    if (!utf16_ && !is_line_empty_) {
      const auto end = std::ranges::find_if(rest, [](char c) { return c < ' ' || c > '~'; });
      const auto plain = static_cast<std::size_t>(end - rest.begin());
      text += rest.substr(0, plain);
      characters_ += plain;
      rest.remove_prefix(plain);
      if (rest.empty()) break;
    }
    const auto [code, size] = first_character(rest, utf16_);
    if (code == utf::incomplete && !is_last) break;
    // UTF-16 without a mark, and UTF-32, would pass for text with a NUL beside each letter.
    if (code == 0 && characters_ < 2) {
      return refuse("NUL bytes are not text; use UTF-8, or UTF-16 with a byte-order mark");
    }
    if (utf::is_valid_codepoint(code)) {
      put(code, text);
      rest.remove_prefix(size);
      continue;
    }
    if (utf16_) return refuse("incomplete UTF-16 character");
    if (!options_.keeps_other_bytes) {
      return refuse("this is not UTF-8; save the file in that encoding");
    }
    end_lines(text);
    text += rest.front();
    rest.remove_prefix(1);
    is_line_empty_ = false;
    ++characters_;
  }
  pending_.erase(0, pending_.size() - rest.size());
  if (is_last) end_lines(text);
  return {};
}

void TextDecoder::put(char32_t code, std::string& text) {
  if (code == '\n') waiting_returns_ = 0;
  if (code != '\r') end_lines(text);
  const bool may_be_mark = characters_++ == 0 || (options_.drops_later_marks && is_line_empty_);
  if (code == kMarkCharacter && may_be_mark) return;
  is_line_empty_ = code == '\n' || code == '\r';
  if (code == '\r' && options_.unifies_line_ends) {
    ++waiting_returns_;
  } else {
    append_utf8(code, text);
  }
}

void TextDecoder::end_lines(std::string& text) {
  if (waiting_returns_ > 0) text.append(std::exchange(waiting_returns_, 0), '\n');
}

Result<std::string> decode_text(std::string_view bytes, TextOptions options) {
  TextDecoder decoder{options};
  std::string text;
  Status decoded = decoder.decode(bytes, text);
  if (decoded) decoded = decoder.decode({}, text);
  if (decoded) return text;
  const std::string line = std::to_string(std::ranges::count(text, '\n') + 1);
  return Error{Code::invalid_argument, "line " + line + ": " + decoded.error().message};
}

}  // namespace quorate
