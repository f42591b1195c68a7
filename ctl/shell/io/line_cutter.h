// Splits the bytes of standard input into lines of text (common/text/text_encoding.h).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/text/text_encoding.h"

namespace quorate::ctl {

struct InputLine {
  std::string text;       // without the line's end
  bool is_whole = false;  // ended by a line end, not by the end of the input
  std::string error;      // why the bytes are not valid text; then `text` is empty
};

// Bytes that are not UTF-8 are passed on unchanged, because keys and values may be binary. A line
// with an error is the last one.
class LineCutter {
 public:
  // The line that ends with this byte, if one does.
  std::optional<InputLine> take(char byte) { return cut({&byte, 1}); }
  // Call at the end of the input. Returns the text after the last line end, if there is any.
  std::optional<InputLine> rest() { return cut({}); }

 private:
  std::optional<InputLine> cut(std::string_view bytes);

  TextDecoder decoder_{{.keeps_other_bytes = true}};
  std::string line_;
  bool has_failed_ = false;
};

}  // namespace quorate::ctl
