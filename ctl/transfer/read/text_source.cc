#include "ctl/transfer/read/text_source.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "common/boltfile/meta.h"
#include "common/text/utf16.h"
#include "common/text/utf8.h"
#include "ctl/transfer/read/entry.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::size_t kCharacterBytesMax = 4;
constexpr char32_t kByteOrderMark = 0xfeff;
constexpr std::size_t kUncheckedTokenBytes = std::size_t{16} << 20;
constexpr std::size_t kTextBytesPerValueByte = 8;  // more than an escape such as \u0000 takes

}  // namespace

std::string_view TextSource::peek(std::size_t bytes) {
  for (std::size_t first = 0;; refill()) {
    first = std::min(text_.find_first_not_of(" \t\n", first), text_.size());
    if (is_decoded_ || text_.size() - first >= bytes) {
      return std::string_view{text_}.substr(first);
    }
  }
}

void TextSource::note_token() {
  has_tokens_ = true;
  token_bytes_ = 0;
  token_line_ = std::max<std::uint64_t>(line_, 1);
}

// The API does not tell the server's limit, so ask again whenever the token has doubled.
void TextSource::check_token_size() {
  if (token_bytes_ < std::max(kUncheckedTokenBytes, 2 * checked_token_bytes_)) return;
  checked_token_bytes_ = token_bytes_;
  const auto fits = fits_(token_bytes_ / kTextBytesPerValueByte);
  if (!fits) {
    error_ = fits.error();
  } else if (!*fits) {
    error_ = bad_line(token_line_,
                      fmt::format("a value here has more than {} MiB of text, which is more than "
                                  "the request size limit; raise --max-request-bytes",
                                  token_bytes_ >> 20));
  }
}

Status TextSource::status() const {
  if (has_ended_ && error_) return *error_;
  return {};
}

// Offers one line at a time, so that line() follows the reader.
TextSource::int_type TextSource::underflow() {
  if (served_ == text_.size() && !is_decoded_) {
    text_.clear();
    served_ = 0;
    while (text_.empty() && !is_decoded_) refill();
  }
  const std::size_t begin = served_;
  served_ = std::min(text_.find('\n', begin), text_.size() - 1) + 1;  // 0 if `text_` is empty
  setg(text_.data(), text_.data() + begin, text_.data() + served_);
  has_ended_ = begin == served_;
  if (has_ended_) return traits_type::eof();
  if (std::exchange(is_served_line_whole_, text_[served_ - 1] == '\n')) ++line_;
  return traits_type::to_int_type(text_[begin]);
}

void TextSource::refill() {
  const auto size = file_.read_more(raw_);
  if (size) {
    token_bytes_ += *size;
    check_token_size();
    decode(*size == 0);
  } else {
    error_ = size.error();
  }
  is_decoded_ = error_ || *size == 0;
  if (!is_decoded_ || error_) return;
  end_lines(std::max<std::uint64_t>(waiting_returns_, is_line_empty_ ? 0 : 1));
}

void TextSource::decode(bool is_last) {
  std::string_view bytes = raw_;
  if (encoding_ == Encoding::unknown && boltfile::parse_meta(bytes)) {
    fail("this is a snapshot; to bring its keys back, use `undo PREFIX --from-file SNAPSHOT`");
  }
  while (!error_ && bytes.size() >= (is_last ? 1 : kCharacterBytesMax)) {
    // Without a mark, the first character tells: it is ASCII in all formats.
    if (encoding_ == Encoding::unknown) {
      const bool has_zero = bytes.size() > 1 && (bytes[0] == 0) != (bytes[1] == 0);
      encoding_ = Encoding::utf8;
      if (has_zero) encoding_ = bytes[0] == 0 ? Encoding::utf16_big : Encoding::utf16_little;
      if (bytes.starts_with("\xff\xfe")) encoding_ = Encoding::utf16_little;
      if (bytes.starts_with("\xfe\xff")) encoding_ = Encoding::utf16_big;
    }
    bytes.remove_prefix(encoding_ == Encoding::utf8 ? decode_utf8(bytes) : decode_utf16(bytes));
  }
  raw_.erase(0, raw_.size() - bytes.size());
}

std::size_t TextSource::decode_utf8(std::string_view bytes) {
  std::size_t plain = 0;
  while (plain < bytes.size() && bytes[plain] >= ' ' && bytes[plain] <= '~') ++plain;
  if (plain > 0) {
    end_lines(waiting_returns_);
    text_ += bytes.substr(0, plain);
    is_line_empty_ = false;
    return plain;
  }
  const std::size_t length = utf8_length(bytes);
  if (length == 0) {
    fail("this is not UTF-8; save the file in that encoding");
  } else {
    put(utf8_character(bytes));
  }
  return length;
}

std::size_t TextSource::decode_utf16(std::string_view bytes) {
  const auto order = encoding_ == Encoding::utf16_big ? std::endian::big : std::endian::little;
  const auto [code, length] = utf16_character(bytes, order);
  if (length == 0) {
    fail("incomplete UTF-16 character");
  } else {
    put(code);
  }
  return length;
}

void TextSource::put(char32_t code) {
  if (code == '\r') {
    ++waiting_returns_;
    return;
  }
  end_lines(code == '\n' ? 1 : waiting_returns_);
  // Files that were joined have a mark at the start of each part.
  if (code == '\n' || (code == kByteOrderMark && is_line_empty_)) return;
  if (code == static_cast<char32_t>(kFailureMark.front())) {
    fail("the input is incomplete: a failed export has ended it with the character U+0018");
    return;
  }
  // JSON and YAML forbid these characters, and their parsers take some for the end of the text.
  if (code < ' ' && code != '\t') {
    fail(
        fmt::format("the control character U+{0:04X} is not text; in double quotes, write "
                    "\\u{0:04x}",
                    static_cast<std::uint32_t>(code)));
    return;
  }
  append_utf8(code, text_);
  is_line_empty_ = false;
}

void TextSource::end_lines(std::uint64_t count) {
  waiting_returns_ = 0;
  if (count == 0) return;
  text_.append(count, '\n');
  decoded_lines_ += count;
  is_line_empty_ = true;
}

void TextSource::fail(std::string_view why) {
  error_ = bad_line(decoded_lines_ + waiting_returns_ + 1, why);
}

}  // namespace quorate::ctl::transfer
