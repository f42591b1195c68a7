// Paths and forms, percent-encoded as Go's net/url does it (RFC 3986, and HTML's form encoding).
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace quorate::ctl::v2 {

[[nodiscard]] std::string escape_path(std::string_view path);  // slashes stay

// "a=1&b=x+y", sorted by name.
using FormFields = std::vector<std::pair<std::string, std::string>>;
[[nodiscard]] std::string encode_form(FormFields fields);

// Resolves empty parts, "." and "..". The result begins with a slash. A trailing slash stays.
[[nodiscard]] std::string clean_path(std::string_view path);

}  // namespace quorate::ctl::v2
