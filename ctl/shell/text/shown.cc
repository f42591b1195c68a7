#include "ctl/shell/text/shown.h"

#include "common/text/go_text.h"
#include "common/text/printable.h"
#include "common/text/utf8.h"

namespace quorate::ctl {

std::string shown(std::string_view bytes) {
  for (std::string_view rest = bytes; !rest.empty(); rest.remove_prefix(utf8_length(rest))) {
    if (utf8_length(rest) == 0 || !is_printable(utf8_character(rest))) return go_quoted(bytes);
  }
  return std::string{bytes};
}

std::string without_password(std::string endpoint) {
  if (endpoint.starts_with("unix:") || endpoint.starts_with("unixs:")) return endpoint;
  const std::size_t scheme = endpoint.find("://");
  const std::size_t start = scheme == std::string::npos ? 0 : scheme + 3;
  const std::size_t colon = endpoint.find(':', start);
  const std::size_t at = endpoint.rfind('@', endpoint.find('/', start));
  if (at != std::string::npos && colon < at) endpoint.replace(colon + 1, at - colon - 1, "***");
  return endpoint;
}

}  // namespace quorate::ctl
