#include "server/backup/restore/restore_point.h"

#include <charconv>

#include <fmt/format.h>

namespace quorate::backup {
namespace {

// Removes `separator` and a number from the beginning of `text`.
std::optional<std::int64_t> take_point_field(std::string_view& text, std::string_view separator) {
  if (!text.starts_with(separator)) return std::nullopt;
  const char* const end = text.data() + text.size();
  std::int64_t number = 0;
  const auto parsed = std::from_chars(text.data() + separator.size(), end, number);
  if (parsed.ec != std::errc{} || number < 0) return std::nullopt;
  text = {parsed.ptr, end};
  return number;
}

}  // namespace

std::string point_of(const RestorePlan& plan) {
  const std::string end = plan.stops_at_revision ? 'r' + std::to_string(plan.end.revision.value())
                                                 : std::to_string(plan.end.index.value());
  return fmt::format("{}-{}-{}", plan.base.origin.history, plan.base.point.index.value(), end);
}

std::string point_of(const History& history, const Span& span) {
  RestorePlan plan{.base = {}, .segments = {}, .end = span.last};
  plan.base.origin = history.origin;
  for (const SnapshotInfo& each : history.snapshots) {
    if (each.point.index <= span.last.index) plan.base.point = each.point;
  }
  return point_of(plan);
}

Result<Wanted> parse_point(std::string_view text) {
  Wanted wanted{.history = std::string{text.substr(0, text.find('-'))}};
  text.remove_prefix(wanted.history.size());
  const auto base = take_point_field(text, "-");
  const bool is_revision = text.starts_with("-r");
  const auto end = take_point_field(text, is_revision ? "-r" : "-");
  if (!is_history(wanted.history) || !base || !end || !text.empty() ||
      *end < (is_revision ? 1 : *base)) {
    return Error{Code::invalid_argument,
                 "expected a restore point such as 3f9a0c12e4b1-1207-58340, as `snapshot ls` and "
                 "`snapshot restore --dry-run` print it"};
  }
  wanted.base = Index{static_cast<std::uint64_t>(*base)};
  if (is_revision) {
    wanted.revision = Revision{*end};
  } else {
    wanted.index = Index{static_cast<std::uint64_t>(*end)};
  }
  return wanted;
}

}  // namespace quorate::backup
