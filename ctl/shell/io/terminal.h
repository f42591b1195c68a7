// Standard input, asked for lines and secrets.
#pragma once

#include <iosfwd>
#include <optional>
#include <string>

#include "ctl/shell/io/line_cutter.h"

namespace quorate::ctl {

class Input {
 public:
  // The next line; nothing when there is no more. Takes not one byte more than the line, so that a
  // program run next can read on.
  std::optional<InputLine> read_line();

  // Prints the prompt, reads a line without showing it where standard input is a terminal, prints a
  // line end. Blanks around it are dropped. Nothing at the end of the input.
  std::optional<std::string> ask_secret(const std::string& prompt, std::ostream& out);

 private:
  LineCutter cutter_;
};

// Everything up to the end of standard input, byte by byte as it comes.
std::string read_all();

// Without the blanks at both ends.
[[nodiscard]] std::string trimmed(const std::string& text);

// Whether what `out` prints is seen by a person.
[[nodiscard]] bool is_terminal(int descriptor);

}  // namespace quorate::ctl
