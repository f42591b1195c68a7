// A line cut into words, as transactions and interactive watches read it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace quorate::ctl {

// Words are separated by blanks. "..." is a Go string literal, '...' is taken as it stands; quotes
// inside a bare word belong to it, and a quote that nothing closes is dropped. Error "invalid
// syntax": an escape in "..." that Go does not know.
Result<std::vector<std::string>> split_words(std::string_view line);

// Also refuses a line that a shell would cut in another way: with a quote that nothing closes, a
// quote or a backslash that does not protect its blank, text right after a closing quote, or a bare
// word that looks like a comment. Each error names its cause.
Result<std::vector<std::string>> split_words_strictly(std::string_view line);

// The error that split_words_strictly() has for the quotes and backslashes of the line, or an empty
// text. A word that begins with # is no reason.
[[nodiscard]] std::string flaw_of_quotes(std::string_view line);

}  // namespace quorate::ctl
