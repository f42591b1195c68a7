#include "ctl/transfer/read/text_source.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "common/boltfile/meta.h"
#include "ctl/transfer/read/byte_set.h"
#include "ctl/transfer/read/entry.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::size_t kUncheckedTokenBytes = std::size_t{16} << 20;
constexpr std::size_t kTextBytesPerValueByte = 8;  // more than an escape such as \u0000 takes

// JSON and YAML forbid the other characters, and their parsers take some for the end of the text.
constexpr ByteSet kAllowedInText = ByteSet{' ', 0xff}.with("\t\n");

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
  std::string bytes;
  if (const auto size = file_.read_more(bytes); !size) error_ = size.error();
  token_bytes_ += bytes.size();
  if (!error_) check_token_size();
  if (!error_) decode(bytes);
  is_decoded_ = error_ || bytes.empty();
  if (is_decoded_ && !error_ && !is_line_empty_) text_ += '\n';
}

void TextSource::decode(std::string_view bytes) {
  if (!std::exchange(is_begun_, true) && boltfile::parse_meta(bytes)) {
    fail("this is a snapshot; to bring its keys back, use `undo PREFIX --from-file SNAPSHOT`");
    return;
  }
  std::string text;
  const Status decoded = decoder_.decode(bytes, text);
  const std::string_view allowed{text.data(), kAllowedInText.run(text)};
  text_ += allowed;
  for (auto at = allowed.find('\n'); at != allowed.npos; at = allowed.find('\n', at + 1)) {
    ++decoded_lines_;
  }
  const auto control = text.begin() + std::ssize(allowed);
  if (!text.empty()) is_line_empty_ = text.back() == '\n';
  if (control == text.end()) {
    if (!decoded) fail(decoded.error().message);
  } else if (*control == kFailureMark.front()) {
    fail("the input is incomplete: a failed export has ended it with the character U+0018");
  } else {
    fail(
        fmt::format("the control character U+{0:04X} is not text; in double quotes, write "
                    "\\u{0:04x}",
                    int{*control}));
  }
}

void TextSource::fail(std::string_view why) {
  error_ = bad_line(decoded_lines_ + 1, why);
}

}  // namespace quorate::ctl::transfer
