#include "common/text/go_text.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <iterator>
#include <limits>
#include <system_error>

#include <fmt/format.h>

#include "common/text/hex_digit.h"
#include "common/text/printable.h"
#include "common/text/utf8.h"

namespace quorate {
namespace {

Error bad(std::string message) {
  return Error{Code::invalid_argument, std::move(message)};
}

// "12.5" out of 12500000 with 6 decimal places: zeros at the end are dropped, and the point if
// nothing follows it.
std::string decimal(std::uint64_t value, unsigned places) {
  std::uint64_t unit = 1;
  for (unsigned i = 0; i < places; ++i) unit *= 10;
  std::string text = std::to_string(value / unit);
  std::string fraction = fmt::format("{:0{}}", value % unit, places);
  while (!fraction.empty() && fraction.back() == '0') fraction.pop_back();
  if (places > 0 && !fraction.empty()) text += '.' + fraction;
  return text;
}

std::string below_a_second(std::uint64_t ns) {
  if (ns < 1'000) return decimal(ns, 0) + "ns";
  if (ns < 1'000'000) return decimal(ns, 3) + "µs";
  return decimal(ns, 6) + "ms";
}

// ---- Reading durations

// Wide enough that no sum of terms overflows: a term has at most 64 + 42 bits.
using Nanoseconds = __uint128_t;
constexpr Nanoseconds kTooLong = Nanoseconds{1} << 64;
constexpr std::string_view kDigits = "0123456789";

struct Unit {
  std::string_view name;
  std::uint64_t ns;
};
constexpr std::array<Unit, 8> kUnits{{{"ns", 1},
                                      {"us", 1'000},
                                      {"µs", 1'000},  // U+00B5
                                      {"μs", 1'000},  // U+03BC
                                      {"ms", 1'000'000},
                                      {"s", 1'000'000'000},
                                      {"m", 60'000'000'000},
                                      {"h", 3'600'000'000'000}}};

// `whole`.`fraction` times `unit`, rounded down. Both texts hold only digits.
Nanoseconds times_unit(std::string_view whole, std::string_view fraction, std::uint64_t unit) {
  const auto value = [](char digit) { return static_cast<Nanoseconds>(digit - '0'); };
  Nanoseconds units = 0;
  for (const char digit : whole) units = std::min(units * 10 + value(digit), kTooLong);
  Nanoseconds rest = 0;
  for (auto digit = fraction.rbegin(); digit != fraction.rend(); ++digit) {
    rest = (value(*digit) * unit + rest) / 10;
  }
  return units * unit + rest;
}

// ---- Reading numbers

// Takes the prefix off the digits and says which base they are in.
unsigned take_base(std::string_view& digits) {
  if (digits.size() < 2 || digits[0] != '0') return 10;
  switch (digits[1] | 0x20) {
    case 'x':
      digits.remove_prefix(2);
      return 16;
    case 'b':
      digits.remove_prefix(2);
      return 2;
    case 'o':
      digits.remove_prefix(2);
      return 8;
    default:
      digits.remove_prefix(1);
      return 8;
  }
}

unsigned digit_value(char c) {
  const int value = hex_digit_value(c);
  return value < 0 ? 99 : static_cast<unsigned>(value);
}

// An underscore may stand between digits, the base's prefix counting as one.
bool underscores_are_right(std::string_view text) {
  bool after_digit = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '_') {
      if (!after_digit || i + 1 == text.size() || digit_value(text[i + 1]) > 15) return false;
      after_digit = false;
    } else {
      after_digit = true;
    }
  }
  return true;
}

}  // namespace

std::string go_duration(std::chrono::nanoseconds duration) {
  const std::int64_t count = duration.count();
  if (count == 0) return "0s";
  const auto ns = count < 0 ? std::uint64_t{0} - static_cast<std::uint64_t>(count)
                            : static_cast<std::uint64_t>(count);
  const std::string sign = count < 0 ? "-" : "";
  if (ns < 1'000'000'000) return sign + below_a_second(ns);
  const std::uint64_t minutes = ns / 60'000'000'000;
  std::string text = sign;
  if (minutes >= 60) text += fmt::format("{}h", minutes / 60);
  if (minutes > 0) text += fmt::format("{}m", minutes % 60);
  return text + decimal(ns % 60'000'000'000, 9) + "s";
}

// The grammar: [+-] ( "0" | ( digits [ "." digits ] unit )+ ). A term needs at least one digit.
Result<std::chrono::nanoseconds> parse_go_duration(std::string_view text) {
  const auto take = [&](std::size_t end) {
    const std::string_view part = text.substr(0, end);
    text.remove_prefix(part.size());
    return part;
  };
  const bool is_negative = take(text.find_first_of("+-") == 0 ? 1 : 0) == "-";
  if (text == "0") return std::chrono::nanoseconds{0};
  Nanoseconds sum = 0;
  do {
    const std::string_view whole = take(text.find_first_not_of(kDigits));
    take(text.starts_with('.') ? 1 : 0);
    const std::string_view fraction = take(text.find_first_not_of(kDigits));
    const auto unit =
        std::ranges::find(kUnits, take(text.find_first_of("0123456789.")), &Unit::name);
    if (unit == kUnits.end() || (whole.empty() && fraction.empty())) {
      return bad("write a number with the unit ms, s, m or h, such as 90s or 1h30m");
    }
    sum = std::min(sum + times_unit(whole, fraction, unit->ns), kTooLong);
  } while (!text.empty());
  if (sum > Nanoseconds{INT64_MAX} + (is_negative ? 1 : 0)) {
    return bad("write a duration below 292 years");
  }
  return std::chrono::nanoseconds{static_cast<std::int64_t>(is_negative ? 0 - sum : sum)};
}

namespace {

void append_escape(std::string& out, char32_t character) {
  constexpr std::string_view kNamed = "abtnvfr";  // 7 to 13
  const auto to = std::back_inserter(out);
  if (character >= 7 && character <= 13) {
    out += {'\\', kNamed[character - 7u]};
  } else if (character < 0x80) {
    fmt::format_to(to, "\\x{:02x}", static_cast<std::uint32_t>(character));
  } else if (character < 0x10000) {
    fmt::format_to(to, "\\u{:04x}", static_cast<std::uint32_t>(character));
  } else {
    fmt::format_to(to, "\\U{:08x}", static_cast<std::uint32_t>(character));
  }
}

}  // namespace

std::string go_quoted(std::string_view text) {
  std::string out{'"'};
  while (!text.empty()) {
    const std::size_t size = utf8_length(text);
    const char32_t character = size == 0 ? 0 : utf8_character(text);
    if (size == 0) {
      fmt::format_to(std::back_inserter(out), "\\x{:02x}", static_cast<unsigned char>(text[0]));
    } else if (character == '"' || character == '\\') {
      out += {'\\', text[0]};
    } else if (is_printable(character)) {
      out += text.substr(0, size);
    } else {
      append_escape(out, character);
    }
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return out + '"';
}

std::string go_quoted_list(const std::vector<std::string>& texts) {
  std::string out{'['};
  for (const std::string& text : texts) {
    if (out.size() > 1) out += ' ';
    out += go_quoted(text);
  }
  return out + ']';
}

Result<std::uint64_t> parse_go_uint(std::string_view text, std::uint64_t max) {
  std::string_view digits = text;
  const unsigned base = take_base(digits);
  if (digits.empty() || !underscores_are_right(text)) return bad("invalid syntax");
  std::uint64_t value = 0;
  bool is_too_large = false;
  for (const char c : digits) {
    if (c == '_') continue;
    const unsigned digit = digit_value(c);
    if (digit >= base) return bad("invalid syntax");
    is_too_large =
        is_too_large || value > (std::numeric_limits<std::uint64_t>::max() - digit) / base;
    value = value * base + digit;
  }
  if (is_too_large || value > max) return Error{Code::out_of_range, "value out of range"};
  return value;
}

Result<std::int64_t> parse_go_int(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  constexpr std::uint64_t kHalf = std::uint64_t{1} << 63;
  const auto size = parse_go_uint(text, is_negative ? kHalf : kHalf - 1);
  if (!size) return size.error();
  return static_cast<std::int64_t>(is_negative ? 0 - *size : *size);
}

Result<bool> parse_go_bool(std::string_view text) {
  for (const std::string_view yes : {"1", "t", "T", "TRUE", "true", "True"}) {
    if (text == yes) return true;
  }
  for (const std::string_view no : {"0", "f", "F", "FALSE", "false", "False"}) {
    if (text == no) return false;
  }
  return bad("invalid syntax");
}

std::string go_errno(int number) {
  return go_errno_text(std::generic_category().message(number));
}

// Go's texts are Linux's, with the first letter in lower case.
std::string go_errno_text(std::string text) {
  if (text.size() > 1 && std::islower(static_cast<unsigned char>(text[1])) != 0) {
    text[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(text[0])));
  }
  return text;
}

}  // namespace quorate
