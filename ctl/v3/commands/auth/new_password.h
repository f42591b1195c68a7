// Passwords that users are given: asked for twice on a terminal, or read from standard input.
#pragma once

#include <string>

#include "ctl/shell/failure.h"
#include "ctl/shell/invocation.h"

namespace quorate::ctl::v3 {

enum class PasswordSource : bool { words, prompts };

// With prompts: "Password of NAME: ", then once more; two that differ are a failure. Else the next
// line of standard input. Blanks around the password are dropped, and an empty one is a failure.
Outcome<std::string> new_password(const std::string& user, PasswordSource source,
                                  Invocation& invocation);

}  // namespace quorate::ctl::v3
