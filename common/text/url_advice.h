// How Url::parse() ends its errors for the common mistakes. The quoted URL comes first.
#pragma once

#include <string_view>

namespace quorate {

inline constexpr std::string_view kUrlLacksScheme =
    " does not begin with http://, https://, unix:// or unixs://; write a URL with its scheme, as "
    "in http://HOST:PORT";
inline constexpr std::string_view kUrlLacksPort =
    " must name a host and a port; write HOST:PORT after the scheme, and an IPv6 address in "
    "brackets";
inline constexpr std::string_view kUrlHasPath =
    " has a path; remove everything after the port, also a final slash";

}  // namespace quorate
