// Decides whether a word is a misspelled name, for every "did you mean".
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// The number of edits from `typed` to `name`, or nothing if they are too many for a slip. A longer
// name allows more. Letter case, dashes, underscores and slashes do not count.
[[nodiscard]] std::optional<std::size_t> count_typos(std::string_view typed, std::string_view name);

// True if the last word of a flag's or a variable's name may be a misspelled `word`.
[[nodiscard]] bool ends_like(std::string_view name, std::string_view word);

// Only the letters and digits, in lower case.
[[nodiscard]] std::string bare_name(std::string_view name);

// The Levenshtein distance.
[[nodiscard]] std::size_t edit_distance(std::string_view a, std::string_view b);

}  // namespace quorate
