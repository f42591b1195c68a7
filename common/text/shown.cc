#include "common/text/shown.h"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/printable.h"
#include "common/text/utf8.h"

namespace quorate {

std::string shown(std::string_view bytes) {
  for (std::string_view rest = bytes; !rest.empty(); rest.remove_prefix(utf8_length(rest))) {
    if (utf8_length(rest) == 0 || !is_printable(utf8_character(rest))) return go_quoted(bytes);
  }
  return std::string{bytes};
}

std::string size_text(std::uint64_t bytes) {
  static constexpr std::array<const char*, 7> kUnits{"B", "kB", "MB", "GB", "TB", "PB", "EB"};
  if (bytes < 10) return fmt::format("{} B", bytes);
  const auto number = static_cast<double>(bytes);
  const double exponent = std::floor(std::log(number) / std::log(1000.0));
  const double value = std::floor(number / std::pow(1000.0, exponent) * 10 + 0.5) / 10;
  const char* unit = kUnits[static_cast<std::size_t>(exponent)];
  return value < 10 ? fmt::format("{:.1f} {}", value, unit) : fmt::format("{:.0f} {}", value, unit);
}

std::string latency_text(std::optional<double> seconds) {
  if (!seconds) return "-";
  if (*seconds >= 0.9995) return fmt::format("{:.1f} s", *seconds);
  return fmt::format("{:.{}f} ms", *seconds * 1000, *seconds < 0.001 ? 2 : *seconds < 0.01 ? 1 : 0);
}

std::string count_text(std::int64_t count) {
  return fmt::format("{}", fmt::group_digits(std::max<std::int64_t>(count, 0)));
}

std::string counted(std::int64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count_text(count), noun, count == 1 ? "" : "s");
}

std::string bytes_text(std::int64_t bytes) {
  return size_text(static_cast<std::uint64_t>(std::max<std::int64_t>(bytes, 0)));
}

std::string span_text(std::int64_t seconds) {
  constexpr std::int64_t kMinute = 60;
  constexpr std::int64_t kHour = 60 * kMinute;
  constexpr std::int64_t kDay = 24 * kHour;
  if (seconds < 2 * kMinute) return counted(seconds, "second");
  if (seconds < 2 * kHour) return counted(seconds / kMinute, "minute");
  if (seconds < 2 * kDay) return counted(seconds / kHour, "hour");
  return counted(seconds / kDay, "day");
}

}  // namespace quorate
