// Bytes of standard input cut into lines of text, as people's editors save them: with a byte-order
// mark, or in UTF-16 as Windows does.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace quorate::ctl {

struct InputLine {
  std::string text;       // without the line's end
  bool is_whole = false;  // the line's end was there, not just the end of the input
  std::string trouble;    // why the bytes are no text; then `text` is empty
};

// Without a mark the bytes are taken as they are, whatever they mean.
class LineCutter {
 public:
  // The line that ends with this byte, if one does.
  std::optional<InputLine> take(char byte);
  // At the end of the input: what stands behind the last line's end, if anything does.
  std::optional<InputLine> rest();

 private:
  enum class Encoding : std::uint8_t { bytes, utf16_little, utf16_big };
  [[nodiscard]] bool is_line_end() const;
  InputLine cut(bool is_whole);

  Encoding encoding_ = Encoding::bytes;
  bool is_first_line_ = true;
  std::string line_;  // as it came, without the mark of UTF-16
};

}  // namespace quorate::ctl
