// Names and endpoints as messages for people show them.
#pragma once

#include <string>
#include <string_view>

namespace quorate::ctl {

// The bytes themselves if they are printable, else in quotes with escapes.
[[nodiscard]] std::string shown(std::string_view bytes);

// Puts *** in place of the password in "user:password@host". The clients ignore that part of an
// endpoint, so the result leads to the same server.
[[nodiscard]] std::string without_password(std::string endpoint);

}  // namespace quorate::ctl
