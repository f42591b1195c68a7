// Names, sizes, counts and times, as messages for people show them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// The bytes themselves if they are printable, else in quotes with escapes.
[[nodiscard]] std::string shown(std::string_view bytes);

// Sizes in powers of 1000: "999 B", "1.0 kB", "25 kB", "2.1 GB".
[[nodiscard]] std::string size_text(std::uint64_t bytes);

[[nodiscard]] std::string count_text(std::int64_t count);                      // "1,234"
[[nodiscard]] std::string counted(std::int64_t count, std::string_view noun);  // "1 key", "2 keys"
[[nodiscard]] std::string bytes_text(std::int64_t bytes);                      // "25 kB"
[[nodiscard]] std::string span_text(std::int64_t seconds);                     // "3 hours"
[[nodiscard]] std::string latency_text(std::optional<double> seconds);         // "1.5 ms", "-"

}  // namespace quorate
