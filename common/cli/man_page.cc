#include "common/cli/man_page.h"

#include <algorithm>

#include <absl/strings/ascii.h>

#include "common/version.h"

namespace quorate {
namespace {

// A line that begins with a dot or a quote would be a command. A plain "-" would become a hyphen,
// which no shell takes when it is copied from the page (groff_char(7)).
std::string escaped(std::string_view text) {
  std::string out;
  bool begins_line = true;
  for (const char c : text) {
    if (begins_line && c == '.') out += "\\&";
    switch (c) {
      case '\\':
        out += "\\e";
        break;
      case '-':
        out += "\\-";
        break;
      case '\'':
        out += "\\(aq";
        break;
      case '`':
        out += "\\(ga";
        break;
      case '^':
        out += "\\(ha";
        break;
      case '~':
        out += "\\(ti";
        break;
      default:
        out += c;
    }
    begins_line = c == '\n';
  }
  return out;
}

// Requires: the text has no double quote.
std::string macro_argument(std::string_view text) {
  return '"' + escaped(text) + '"';
}

}  // namespace

ManPage::ManPage(std::string_view program, std::string_view summary) {
  text_ = ".TH " + absl::AsciiStrToUpper(std::string{program}) + " 1 \"\" \"Quorate " +
          std::string{project_version()} + "\" \"User Commands\"\n.nh\n.ad l\n";
  section("NAME");
  text_ += escaped(program) + " \\- " + escaped(summary) + '\n';
}

void ManPage::section(std::string_view title) {
  text_ += ".SH " + macro_argument(absl::AsciiStrToUpper(std::string{title})) + '\n';
}

void ManPage::subsection(std::string_view title) {
  text_ += ".SS " + macro_argument(title) + '\n';
}

void ManPage::paragraph(std::string_view text) {
  text_ += ".PP\n";
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.starts_with("- ")) {
      text_ += ".IP \\(bu 2\n";
      line.remove_prefix(2);
    }
    while (line.starts_with(' ')) line.remove_prefix(1);  // troff would break the line there
    text_ += line.empty() ? ".PP\n" : escaped(line) + '\n';
  }
}

void ManPage::literal(std::string_view lines) {
  while (lines.ends_with('\n')) lines.remove_suffix(1);
  text_ += ".PP\n.nf\n" + escaped(lines) + "\n.fi\n";
}

void ManPage::item(std::string_view term, std::string_view rest, std::string_view text) {
  text_ += ".TP\n\\fB" + escaped(term) + "\\fR";
  if (!rest.empty()) text_ += ' ' + escaped(rest);
  text_ += '\n' + escaped(text) + '\n';
}

}  // namespace quorate
