// Paths as they come from a flag, a variable or a file, where no shell has expanded them.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

// Trims blanks and line ends from the path, and replaces a leading "~" with the home directory (the
// second argument). A path that exists as it was typed is not changed, because it may hold data.
[[nodiscard]] std::string meant_path(const std::string& typed, std::string_view home_dir);

// Names the shell syntax that is left in a text: "quotes around it", "a variable" or "a ~". Empty
// if there is none.
[[nodiscard]] std::string_view unexpanded_syntax(std::string_view text);

[[nodiscard]] bool is_in_quotes(std::string_view text);

[[nodiscard]] bool path_exists(const std::string& path);

}  // namespace quorate
