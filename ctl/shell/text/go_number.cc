#include "ctl/shell/text/go_number.h"

#include <charconv>

#include "common/text/go_text.h"

namespace quorate::ctl {
namespace {

template <class Number>
Result<Number> parse(std::string_view text, std::string_view digits, int base) {
  Number number{};
  const char* end = digits.data() + digits.size();
  const auto [at, error] = std::from_chars(digits.data(), end, number, base);
  if (error == std::errc{} && at == end) return number;
  const bool is_too_large = error == std::errc::result_out_of_range && at == end;
  return Error{Code::invalid_argument,
               go_quoted(text) + (is_too_large ? " is too large" : " is not a whole number")};
}

}  // namespace

Result<std::int64_t> parse_int(std::string_view text, int base) {
  std::string_view digits = text;
  const bool has_plus = digits.starts_with('+') && !digits.substr(1).starts_with('-');
  if (has_plus) digits.remove_prefix(1);
  return parse<std::int64_t>(text, digits, base);
}

Result<std::uint64_t> parse_uint(std::string_view text, int base) {
  return parse<std::uint64_t>(text, text, base);
}

}  // namespace quorate::ctl
