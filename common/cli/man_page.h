// Writes a manual page in the language of man(7). docs/reference/ is converted from these pages,
// so tests/project/reference/man_to_markdown.py must know each macro and escape.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

// All texts are plain: what troff would take for commands is escaped.
class ManPage {
 public:
  // Begins with the line at the top and the section NAME.
  ManPage(std::string_view program, std::string_view summary);

  void section(std::string_view title);
  void subsection(std::string_view title);
  // Filled to the width of the terminal. An empty line begins the next paragraph, and "- " at the
  // start of a line begins an item of a list.
  void paragraph(std::string_view text);
  void literal(std::string_view lines);  // as they stand
  // `term` in bold and `rest` behind it; the text below, indented.
  void item(std::string_view term, std::string_view rest, std::string_view text);

  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  std::string text_;
};

}  // namespace quorate
