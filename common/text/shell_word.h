// Quotes the commands and the variables that both programs print for a person to paste.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate {

// In double quotes, such that sh and bash read back the same bytes. The result is one line of
// printable characters: a tab becomes $(printf '\011'). No shell can pass on a NUL byte.
[[nodiscard]] std::string shell_quoted(std::string_view text);

// The text itself if it is one plain word, else shell_quoted().
[[nodiscard]] std::string shell_word(std::string_view text);

// "START ARGS FLAGS", or "START FLAGS -- ARGS" if an argument looks like a flag. Only `args` get
// quoted here. Each of `flags` begins with a space.
[[nodiscard]] std::string shell_command(std::string_view start,
                                        const std::vector<std::string>& args,
                                        std::string_view flags = {});

}  // namespace quorate
