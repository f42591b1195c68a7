#include "ctl/shell/text/shown.h"

namespace quorate::ctl {

std::string without_password(std::string endpoint) {
  if (endpoint.starts_with("unix:") || endpoint.starts_with("unixs:")) return endpoint;
  const std::size_t scheme = endpoint.find("://");
  const std::size_t start = scheme == std::string::npos ? 0 : scheme + 3;
  const std::size_t colon = endpoint.find(':', start);
  // A slash begins the path only after a port. Otherwise it is part of the password.
  const std::size_t slash = endpoint.find('/', start);
  const std::size_t last = endpoint.find_last_not_of("0123456789", slash - 1);
  const bool has_path = slash != std::string::npos && last != std::string::npos &&
                        last + 1 < slash && endpoint[last] == ':';
  const std::size_t at = endpoint.rfind('@', has_path ? slash : std::string::npos);
  if (at != std::string::npos && colon < at) endpoint.replace(colon + 1, at - colon - 1, "***");
  return endpoint;
}

}  // namespace quorate::ctl
