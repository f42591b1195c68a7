#include "common/text/comma_list.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

namespace quorate {

std::vector<std::string> split_commas(std::string_view text) {
  return absl::StrSplit(std::string{text}, ',');
}

std::string join_commas(const std::vector<std::string>& items) {
  return absl::StrJoin(items, ",");
}

std::string_view trimmed(std::string_view text) {
  const auto inner = absl::StripAsciiWhitespace(absl::string_view{text.data(), text.size()});
  return {inner.data(), inner.size()};
}

}  // namespace quorate
