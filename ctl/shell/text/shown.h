// Names and endpoints as messages for people show them.
#pragma once

#include <string>

#include "common/text/shown.h"

namespace quorate::ctl {

// Puts *** in place of the password in "user:password@host". The clients ignore that part of an
// endpoint, so the result leads to the same server.
[[nodiscard]] std::string without_password(std::string endpoint);

}  // namespace quorate::ctl
