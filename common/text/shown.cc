#include "common/text/shown.h"

#include "common/text/go_text.h"
#include "common/text/printable.h"
#include "common/text/utf8.h"

namespace quorate {

std::string shown(std::string_view bytes) {
  for (std::string_view rest = bytes; !rest.empty(); rest.remove_prefix(utf8_length(rest))) {
    if (utf8_length(rest) == 0 || !is_printable(utf8_character(rest))) return go_quoted(bytes);
  }
  return std::string{bytes};
}

}  // namespace quorate
