#include "ctl/shell/text/text.h"

#include <fmt/format.h>

namespace quorate::ctl {

std::string hex_bytes(std::string_view bytes) {
  std::string out;
  out.reserve(bytes.size() * 4);
  for (const char c : bytes) {
    fmt::format_to(std::back_inserter(out), "\\x{:02x}", static_cast<unsigned char>(c));
  }
  return out;
}

}  // namespace quorate::ctl
