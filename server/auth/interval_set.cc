#include "server/auth/interval_set.h"

#include <algorithm>
#include <utility>

namespace quorate::auth {
namespace {

bool is_open_end(std::string_view range_end) {
  return range_end.size() == 1 && range_end[0] == '\0';
}

}  // namespace

IntervalSet::IntervalSet(const std::vector<Range>& ranges) {
  std::vector<Range> sorted = ranges;
  std::sort(sorted.begin(), sorted.end(),
            [](const Range& a, const Range& b) { return a.key < b.key; });
  for (const auto& [key, range_end] : sorted) {
    if (key.empty()) continue;
    std::string begin{key};
    if (range_end.empty()) {
      std::string next = begin + '\0';
      add({std::move(begin), std::move(next), false});
    } else if (is_open_end(range_end)) {
      add({std::move(begin), {}, true});
    } else if (key < range_end) {
      add({std::move(begin), std::string{range_end}, false});
    }
  }
}

// Requires: spans are added in ascending order of `begin`.
void IntervalSet::add(Span span) {
  if (spans_.empty()) return spans_.push_back(std::move(span));
  Span& last = spans_.back();
  if (last.is_open) return;
  if (last.end < span.begin) return spans_.push_back(std::move(span));
  last.is_open = span.is_open;
  if (last.end < span.end) last.end = std::move(span.end);
}

const IntervalSet::Span* IntervalSet::span_of(std::string_view key) const {
  const auto after =
      std::upper_bound(spans_.begin(), spans_.end(), key,
                       [](std::string_view k, const Span& span) { return k < span.begin; });
  if (after == spans_.begin()) return nullptr;
  const Span& span = *std::prev(after);
  return span.is_open || key < span.end ? &span : nullptr;
}

bool IntervalSet::covers(std::string_view key, std::string_view range_end) const {
  const Span* span = span_of(key);
  if (span == nullptr) return false;
  return span->is_open || (!is_open_end(range_end) && range_end <= span->end);
}

}  // namespace quorate::auth
