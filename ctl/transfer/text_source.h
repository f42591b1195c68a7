// A text file of any size, however it was saved, as a stream of UTF-8 whose lines end with LF.
// It accepts UTF-16, byte-order marks, CR LF and CR, and ends a last line that has no end.
#pragma once

#include <cstdint>
#include <optional>
#include <streambuf>
#include <string>
#include <string_view>

#include "ctl/shell/io/input_file.h"

namespace quorate::ctl::transfer {

class TextSource final : public std::streambuf {
 public:
  explicit TextSource(InputFile& file) : file_{file} {}  // `file` must outlive the source

  // Both require that nothing has been taken from the stream.
  [[nodiscard]] std::string_view peek();  // at least some characters after the first blanks
  void append_at_end(std::string_view text);

  [[nodiscard]] std::uint64_t line() const { return line_; }  // of the character taken last
  [[nodiscard]] std::uint64_t bytes_read() const { return bytes_read_; }
  // The stream ends early at a read error, and at bytes that are not text. Once the stream has
  // ended, this returns that error.
  [[nodiscard]] Status status() const;

 private:
  enum class Encoding : std::uint8_t { unknown, utf8, utf16_little, utf16_big };

  int_type underflow() override;
  void refill();
  void decode(bool is_last);
  // Each returns the number of bytes that it has used.
  std::size_t decode_utf8(std::string_view bytes);
  std::size_t decode_utf16(std::string_view bytes);
  void put(char32_t code);
  void end_lines(std::uint64_t count);
  void fail(std::string_view why);

  InputFile& file_;
  std::uint64_t bytes_read_ = 0;
  Encoding encoding_ = Encoding::unknown;
  std::string raw_;  // read, but not decoded
  std::uint64_t decoded_lines_ = 0;
  std::uint64_t waiting_returns_ = 0;  // CRs, which end lines unless LF follows
  bool is_line_empty_ = true;
  bool is_decoded_ = false;  // nothing more will be added to `text_`
  std::optional<Error> error_;
  std::string ending_;

  std::string text_;
  std::size_t served_ = 0;  // bytes of `text_` that the stream has offered
  std::uint64_t line_ = 0;
  bool is_served_line_whole_ = true;
  bool has_ended_ = false;
};

}  // namespace quorate::ctl::transfer
