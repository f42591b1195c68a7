#include "common/text/spelling.h"

#include <algorithm>
#include <cctype>
#include <numeric>
#include <utility>
#include <vector>

namespace quorate {

std::optional<std::size_t> count_typos(std::string_view typed, std::string_view name) {
  constexpr std::size_t kEditsMax = 3;
  const std::string wrong = bare_name(typed);
  const std::string right = bare_name(name);
  if (right.empty() || wrong.size() > right.size() + kEditsMax) return {};
  const std::size_t edits = edit_distance(wrong, right);
  // An exchange of two neighbouring letters is one slip, but two edits.
  const bool is_exchange = edits == 2 && std::ranges::is_permutation(wrong, right);
  if (edits > std::min(kEditsMax, right.size() / 4) && !is_exchange) return {};
  return edits;
}

std::string bare_name(std::string_view name) {
  std::string bare;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0) bare += static_cast<char>(std::tolower(byte));
  }
  return bare;
}

std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (const char letter : a) {
    std::size_t diagonal = row[0]++;
    for (std::size_t j = 1; j < row.size(); ++j) {
      const std::size_t replaced = diagonal + (letter == b[j - 1] ? 0 : 1);
      diagonal = std::exchange(row[j], std::min({replaced, row[j] + 1, row[j - 1] + 1}));
    }
  }
  return row.back();
}

bool ends_like(std::string_view name, std::string_view word) {
  return count_typos(name.substr(name.find_last_of("_-") + 1), word).has_value();
}

}  // namespace quorate
