// A text file of any size, however it was saved, as a stream of UTF-8 whose lines end with LF.
// It ends a last line that has no end. The file may be compressed.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <streambuf>
#include <string>
#include <string_view>
#include <utility>

#include "common/text/text_encoding.h"
#include "ctl/transfer/read/unpacked_file.h"

namespace quorate::ctl::transfer {

// The last line of a failed export. TextSource rejects a control character at any place. Other
// readers stop too: a shell at the unclosed quote, and Java's Properties at the incomplete escape.
inline constexpr std::string_view kFailureMark =
    "\x18 \"the export failed, so this output is incomplete \\u\n";

class TextSource final : public std::streambuf {
 public:
  // Says whether a request can hold a value of this size.
  using CheckSize = std::function<Result<bool>(std::size_t value_bytes)>;
  // `file` must outlive the source.
  TextSource(InputFile& file, CheckSize fits) : file_{file}, fits_{std::move(fits)} {}

  // At least `bytes` after the first blanks, if there are so many. Requires: nothing has been taken
  // yet.
  [[nodiscard]] std::string_view peek(std::size_t bytes = 8);

  // A parser holds a whole token in memory, and calls this after each one. The stream ends within
  // a token that is too long for any value that the server takes.
  void note_token();
  [[nodiscard]] bool has_tokens() const { return has_tokens_; }

  [[nodiscard]] std::uint64_t line() const { return line_; }  // of the character taken last
  [[nodiscard]] std::uint64_t bytes_read() const { return file_.bytes_read(); }
  // The stream ends early at a read error, and at bytes that are not text. Once the stream has
  // ended, this returns that error.
  [[nodiscard]] Status status() const;

 private:
  int_type underflow() override;
  void refill();
  void check_token_size();
  void decode(std::string_view bytes);
  void fail(std::string_view why);

  UnpackedFile file_;
  const CheckSize fits_;
  bool has_tokens_ = false;
  std::size_t token_bytes_ = 0;          // read since the last token
  std::size_t checked_token_bytes_ = 0;  // the server takes a value of a token of this size
  std::uint64_t token_line_ = 1;
  TextDecoder decoder_{{.unifies_line_ends = true, .drops_later_marks = true}};
  bool is_begun_ = false;
  std::uint64_t decoded_lines_ = 0;
  bool is_line_empty_ = true;
  bool is_decoded_ = false;  // nothing more will be added to `text_`
  std::optional<Error> error_;

  std::string text_;
  std::size_t served_ = 0;  // bytes of `text_` that the stream has offered
  std::uint64_t line_ = 0;
  bool is_served_line_whole_ = true;
  bool has_ended_ = false;
};

}  // namespace quorate::ctl::transfer
