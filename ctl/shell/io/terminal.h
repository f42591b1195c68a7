// Reads lines and passwords from standard input.
#pragma once

#include <cstddef>
#include <iosfwd>
#include <optional>
#include <string>

#include "ctl/shell/io/line_cutter.h"

namespace quorate::ctl {

// Much more than a request may hold by default. It keeps a wrong file from filling the memory.
inline constexpr std::size_t kInputBytesMax = std::size_t{16} << 20;

class Input {
 public:
  // The next line, or nothing at the end of the input. Never reads past the line's end, so that the
  // next program can read the rest. A line of more than `bytes_max` bytes is cut off, and has an
  // `error`. So has a line that cannot be read.
  std::optional<InputLine> read_line(std::size_t bytes_max = kInputBytesMax);

  // Prints the prompt, reads a line (without echo on a terminal), then prints a line end. Returns
  // the line without surrounding blanks, or nothing at the end of the input.
  std::optional<std::string> ask_secret(const std::string& prompt, std::ostream& out);

 private:
  LineCutter cutter_;
};

// The next few bytes of standard input, as far as they have arrived. They stay there. Empty for a
// terminal.
[[nodiscard]] std::string waiting_input();

// Without the blanks at both ends.
[[nodiscard]] std::string trimmed(const std::string& text);

[[nodiscard]] bool is_terminal(int descriptor);

}  // namespace quorate::ctl
