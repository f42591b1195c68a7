// Reads the value of an Authorization header (RFC 9110 §11.6.2).
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate::http {

struct BasicLogin {
  std::string name;
  std::string password;
};

// The rest of the value if it begins with this scheme, in any case. `scheme` is in lower case.
[[nodiscard]] std::optional<std::string_view> after_scheme(std::string_view value,
                                                           std::string_view scheme);

// "Basic cm9vdDpwYXNz" is root with the password "pass" (RFC 7617). Nothing for any other value.
[[nodiscard]] std::optional<BasicLogin> parse_basic(std::string_view value);

}  // namespace quorate::http
