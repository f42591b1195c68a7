#include "ctl/transfer/read/entry.h"

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/transfer/read/events.h"

namespace quorate::ctl::transfer {

Error bad_line(std::uint64_t line, std::string_view why) {
  return {Code::invalid_argument, fmt::format("line {}: {}", line, why)};
}

std::pair<std::uint64_t, std::string> parts_of_bad_line(const Error& error) {
  const std::string& text = error.message;
  return {std::stoull(text.substr(text.find(' '))), text.substr(text.find(": ") + 2)};
}

Error null_value(std::uint64_t line, const std::string& name) {
  return bad_line(line, quoted_name(name) +
                            R"( has no value. Write "" for an empty one, and put ~, null and text )"
                            "that begins with # in quotes");
}

Error null_name(std::uint64_t line) {
  return bad_line(line, "the key is missing or null; put ~ and null in quotes");
}

Error nested_name(std::uint64_t line) {
  return bad_line(line, "a key must be text; put it in quotes");
}

Error nested_too_deeply(std::uint64_t line) {
  return bad_line(line, fmt::format("maps and lists are nested more than {} deep", kNestingMax));
}

std::string quoted_name(const std::string& name) {
  static constexpr std::size_t kShownBytesMax = 100;
  if (name.size() <= kShownBytesMax) return go_quoted(name);
  return go_quoted(name.substr(0, kShownBytesMax)) + "...";
}

}  // namespace quorate::ctl::transfer
