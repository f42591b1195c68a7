// Reads lines and passwords from standard input.
#pragma once

#include <iosfwd>
#include <optional>
#include <string>

#include "ctl/shell/io/line_cutter.h"

namespace quorate::ctl {

class Input {
 public:
  // The next line, or nothing at the end of the input. Never reads past the line's end, so that the
  // next program can read the rest.
  std::optional<InputLine> read_line();

  // Prints the prompt, reads a line (without echo on a terminal), then prints a line end. Returns
  // the line without surrounding blanks, or nothing at the end of the input.
  std::optional<std::string> ask_secret(const std::string& prompt, std::ostream& out);

 private:
  LineCutter cutter_;
};

// Everything up to the end of standard input, with the bytes unchanged.
std::string read_all();

// Without the blanks at both ends.
[[nodiscard]] std::string trimmed(const std::string& text);

[[nodiscard]] bool is_terminal(int descriptor);

}  // namespace quorate::ctl
