#include "ctl/v3/output/terminal_text.h"

#include <algorithm>
#include <string_view>

#include "common/text/go_text.h"
#include "common/text/utf8.h"
#include "ctl/shell/io/terminal.h"

namespace quorate::ctl::v3 {

std::string escaped_if_terminal(int descriptor, std::string text) {
  if (!is_terminal(descriptor)) return text;
  std::string escaped;
  for (std::string_view rest = text; !rest.empty();) {
    const auto character = rest.substr(0, std::max<std::size_t>(utf8_length(rest), 1));
    rest.remove_prefix(character.size());
    if (character.find_first_of("\n\t\"\\") == 0) {
      escaped += character;
    } else {
      const std::string literal = go_quoted(character);
      escaped.append(literal, 1, literal.size() - 2);
    }
  }
  return escaped;
}

}  // namespace quorate::ctl::v3
