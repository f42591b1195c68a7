#include "ctl/shell/dated_name.h"

#include <charconv>

#include <fmt/chrono.h>
#include <fmt/format.h>

namespace quorate::ctl {

std::string DatedName::text() const {
  return fmt::format("{}{:%Y%m%dT%H%M%SZ}{}{}", kDatedNameBegin, fmt::gmtime(time),
                     state ? fmt::format("-{:x}-r{}", state->cluster, state->revision) : "",
                     ending);
}

// Reads the fields leniently, and then writes the name again to find a malformed one.
std::optional<DatedName> parse_dated_name(const std::string& name) {
  if (!name.starts_with(kDatedNameBegin)) return std::nullopt;
  const char* const end = name.c_str() + name.size();
  std::tm parts{};
  const char* rest = ::strptime(name.c_str() + kDatedNameBegin.size(), "%Y%m%dT%H%M%SZ", &parts);
  if (rest == nullptr) return std::nullopt;
  DatedName dated{::timegm(&parts)};
  if (*rest == '-') {
    SavedState& state = dated.state.emplace();
    rest = std::from_chars(rest + 1, end, state.cluster, 16).ptr;
    if (!std::string_view{rest, end}.starts_with("-r")) return std::nullopt;
    rest = std::from_chars(rest + 2, end, state.revision).ptr;
  }
  dated.ending.assign(rest, end);
  const bool has_own_ending =
      dated.ending == ".db" || dated.ending == ".db.zst" || dated.ending == ".db.zst.age";
  if (!has_own_ending || dated.text() != name) return std::nullopt;
  return dated;
}

}  // namespace quorate::ctl
