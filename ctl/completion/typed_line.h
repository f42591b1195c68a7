// A command line up to the cursor, with a POSIX shell's quotes and backslashes. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::ctl::completion {

struct TypedLine {
  std::vector<std::string> words;  // before the current one, without their quotes
  std::string current;             // the word at the cursor; may be empty
  char open_quote = 0;
  bool ends_in_backslash = false;
  // The current word has a live $ or `. Text that is added to it could become a command.
  bool has_expansion = false;
};

// Expands nothing.
[[nodiscard]] TypedLine read_typed_line(std::string_view line);

// The text to type at the cursor so that the current word grows by `rest`, and the shell runs and
// expands nothing. Returns nothing if the open quote or backslash makes that impossible.
[[nodiscard]] std::optional<std::string> continuation(const TypedLine& line, std::string_view rest);

}  // namespace quorate::ctl::completion
