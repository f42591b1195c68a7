#include "server/config/flags/nearest.h"

#include <algorithm>
#include <cctype>

#include "common/cli/command.h"

namespace quorate::config {
namespace {

constexpr std::size_t kEditsMax = 3;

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
  if (right.size() > wrong.size() + kEditsMax) return;
  const std::size_t distance = cli::edit_distance(wrong, right);
  if (distance > std::min(kEditsMax, right.size() / 3)) return;
  if (!suggestion_.empty() && distance >= distance_) return;
  suggestion_ = suggestion;
  distance_ = distance;
}

}  // namespace quorate::config
