// The one reader of text files and text streams, as people's editors and Windows save them.
//
// The byte-order mark decides: after one of UTF-16 the bytes are UTF-16, and otherwise they are
// UTF-8. The result is UTF-8 without that mark.
#pragma once

#include <bit>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"

namespace quorate {

inline constexpr std::string_view kUtf8Mark = "\xef\xbb\xbf";

[[nodiscard]] bool has_byte_order_mark(std::string_view bytes);

struct TextOptions {
  // Passes on bytes that are not UTF-8, such as a binary value or a comment in Latin-1.
  bool keeps_other_bytes = false;
  // Turns CR and CR LF into LF, and also the CR CR LF of a file that was converted twice.
  bool unifies_line_ends = false;
  // Drops a mark at the start of any line. Files that were joined have one before each part.
  bool drops_later_marks = false;
};

class TextDecoder {
 public:
  explicit TextDecoder(TextOptions options) : options_{options} {}

  // Appends the text of the next bytes to `text`. No bytes mean the end of the input.
  // After an error, `text` ends where the invalid bytes begin, and the decoder is of no more use.
  Status decode(std::string_view bytes, std::string& text);

 private:
  void put(char32_t code, std::string& text);
  void end_lines(std::string& text);

  TextOptions options_;
  std::string pending_;               // the start of a character
  std::optional<std::endian> utf16_;  // empty for UTF-8
  std::size_t characters_ = 0;        // decoded so far
  std::size_t waiting_returns_ = 0;   // CRs, which end lines unless LF follows
  bool is_begun_ = false;             // the encoding is known
  bool is_line_empty_ = true;
};

// Decodes a whole file. Error: a message that names the first line with invalid bytes.
Result<std::string> decode_text(std::string_view bytes, TextOptions options = {});

}  // namespace quorate
