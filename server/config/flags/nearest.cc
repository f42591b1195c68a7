#include "server/config/flags/nearest.h"

#include <algorithm>
#include <cctype>
#include <numeric>
#include <utility>
#include <vector>

namespace quorate::config {
namespace {

constexpr std::size_t kEditsMax = 3;

// Levenshtein's distance.
std::size_t edits_between(std::string_view a, std::string_view b) {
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

}  // namespace

std::string bare_name(std::string_view name) {
  std::string bare;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0) bare += static_cast<char>(std::tolower(byte));
  }
  return bare;
}

void Nearest::offer(std::string_view typed, std::string_view name, std::string_view suggestion) {
  const std::string wrong = bare_name(typed);
  const std::string right = bare_name(name);
  if (right.empty() || wrong.size() > right.size() + kEditsMax) return;
  const std::size_t distance = edits_between(wrong, right);
  if (distance > std::min(kEditsMax, right.size() / 3)) return;
  if (!suggestion_.empty() && distance >= distance_) return;
  suggestion_ = suggestion;
  distance_ = distance;
}

}  // namespace quorate::config
