// Comma-separated lists, as flags have them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate {

// Splits at every comma, without trimming. An empty text gives one empty item.
[[nodiscard]] std::vector<std::string> split_commas(std::string_view text);
[[nodiscard]] std::string join_commas(const std::vector<std::string>& items);
// Without blanks and line breaks at both ends.
[[nodiscard]] std::string_view trimmed(std::string_view text);

}  // namespace quorate
