// Whole numbers written with a point or an exponent: Helm and other templates that keep all numbers
// as floating point turn 8589934592 into 8.589934592e+09.
#pragma once

#include <string>
#include <string_view>

namespace quorate::config {

// "8.589934592e+09" as "8589934592". Every other text stays as it is.
[[nodiscard]] std::string without_exponent(std::string_view text);

}  // namespace quorate::config
