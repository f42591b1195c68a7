#include "server/mvcc/times/revision_times.h"

#include <algorithm>
#include <limits>
#include <ranges>
#include <utility>

#include "common/ensure.h"
#include "server/mvcc/times/time_search.h"

namespace quorate::mvcc {
namespace {

constexpr Revision kEmptyStore{1};
constexpr std::size_t kMarksMax = 64;
// In the year 2262. The clock's nanoseconds overflow soon after.
constexpr Second kSecondMax{std::chrono::seconds{9'223'000'000}};

bool is_plausible(Second second) {
  return second > Second{} && second <= kSecondMax;
}

// The spans come from a file or from another member.
template <class Visit>
void for_each_valid(const std::vector<TimeSpan>& spans, Revision newest, Visit visit) {
  Revision before;
  for (TimeSpan span : spans) {
    span.last = std::min(span.last, newest);
    if (span.first <= before || span.first > span.last || !is_plausible(span.second)) continue;
    visit(span);
    before = span.last;
  }
}

}  // namespace

void RevisionTimes::restore(const std::vector<TimeSpan>& spans, Revision newest) {
  *this = {};
  for_each_valid(spans, newest, [this](const TimeSpan& span) { spans_.push_back(span); });
  for (const TimeSpan& span : spans | std::views::reverse) {
    if (span.first >= Revision{}) continue;
    if (span.last > kEmptyStore && span.last <= newest &&
        span.first.value() == -span.last.value() && is_plausible(span.second)) {
      marks_.push_back({span.last, span.second});
    } else {
      have_marks_changed_ = true;
    }
  }
}

void RevisionTimes::mark(Revision newest, Second now) {
  if (newest <= kEmptyStore || !is_plausible(now) || time_of(newest)) return;
  if (!marks_.empty() && marks_.back().revision >= newest) return;
  // A replay needs only its last mark.
  if (!marks_.empty() && marks_.back().revision.next() == newest &&
      now - marks_.back().second <= std::chrono::seconds{1}) {
    marks_.pop_back();
  }
  if (marks_.size() >= kMarksMax) {
    std::erase_if(marks_, [this](const Mark& each) { return time_of(each.revision).has_value(); });
  }
  if (marks_.size() >= kMarksMax) marks_.erase(marks_.begin());
  marks_.push_back({newest, now});
  have_marks_changed_ = true;
}

std::vector<TimeChange> RevisionTimes::take_changes() {
  if (std::exchange(have_marks_changed_, false)) {
    changes_.push_back({Revision{std::numeric_limits<Revision::rep>::min()}, Revision{-1}, {}});
    for (const auto& [revision, second] : marks_) {
      changes_.push_back({Revision{-revision.value()}, revision, second});
    }
  }
  return std::exchange(changes_, {});
}

void RevisionTimes::add(Revision revision, Second second) {
  ENSURE(spans_.empty() || spans_.back().last < revision);
  if (!is_plausible(second)) return;
  const bool goes_on =
      !spans_.empty() && spans_.back().last.next() == revision && spans_.back().second == second;
  if (!goes_on) spans_.push_back({revision, revision, second});
  TimeSpan& span = spans_.back();
  span.last = revision;
  if (goes_on && !changes_.empty() && changes_.back().first == span.first) changes_.pop_back();
  changes_.push_back({span.first, span.last, second});
}

void RevisionTimes::learn(const std::vector<TimeSpan>& spans, Revision newest) {
  std::vector<TimeSpan> parts;
  for_each_valid(spans, newest, [&](const TimeSpan& span) { find_unknown_parts(span, parts); });
  if (parts.empty()) return;
  for (const TimeSpan& part : parts) changes_.push_back({part.first, part.last, part.second});
  const auto begin = static_cast<std::ptrdiff_t>(count_before(parts.front().first));
  const auto end = static_cast<std::ptrdiff_t>(count_before(parts.back().first));
  const auto added = spans_.insert(spans_.begin() + end, parts.begin(), parts.end());
  std::ranges::inplace_merge(spans_.begin() + begin, added, added + std::ssize(parts), {},
                             &TimeSpan::first);
  sweep_.reset();  // it names spans by their positions
}

void RevisionTimes::find_unknown_parts(TimeSpan span, std::vector<TimeSpan>& parts) const {
  for (auto at = count_before(span.first); at < spans_.size() && spans_[at].first <= span.last;
       ++at) {
    const TimeSpan& known = spans_[at];
    if (span.first < known.first) parts.push_back({span.first, known.first.prev(), span.second});
    span.first = known.last.next();
  }
  if (span.first <= span.last) parts.push_back(span);
}

std::size_t RevisionTimes::count_before(Revision revision) const {
  const auto found = std::ranges::lower_bound(spans_, revision, {}, &TimeSpan::last);
  return static_cast<std::size_t>(found - spans_.begin());
}

std::optional<Second> RevisionTimes::time_of(Revision revision) const {
  const std::size_t at = count_before(revision);
  if (at == spans_.size() || spans_[at].first > revision) return std::nullopt;
  return spans_[at].second;
}

Revision RevisionTimes::first_unknown(Revision from) const {
  for (auto at = count_before(from); at < spans_.size() && spans_[at].first <= from; ++at) {
    from = spans_[at].last.next();
  }
  return from;
}

std::vector<TimeSpan> RevisionTimes::spans_from(Revision from, std::size_t count_max) const {
  const std::size_t at = count_before(from);
  const auto first = spans_.begin() + static_cast<std::ptrdiff_t>(at);
  return {first, first + static_cast<std::ptrdiff_t>(std::min(count_max, spans_.size() - at))};
}

RevisionTimes::Bounds RevisionTimes::revision_at(Second second, const Present& present) const {
  if (second >= present.now) return {present.newest, present.newest};
  TimeSearch search{second, present.now,
                    present.compacted <= kEmptyStore ? kEmptyStore : Revision{}};
  for (std::size_t at = count_before(present.compacted); at < spans_.size(); ++at) {
    search.add_change(spans_[at].first.prev(), spans_[at].last, spans_[at].second);
  }
  for (const Mark& each : marks_) {
    if (each.revision >= present.compacted) search.add_mark(each.revision, each.second);
  }
  return {search.earliest(), search.latest(present.newest)};
}

// ---- Sweeping

void RevisionTimes::sweep_slice(const KeyIndex& index, Revision compacted) {
  if (!sweep_) {
    const std::size_t old = count_before(compacted);
    const auto keys = static_cast<std::size_t>(index.live_keys());
    if (old <= kept_ + keys / kKeysPerSweptSpan) return;
    sweep_ = Sweep{KeptValues{compacted}, std::vector<bool>(old)};
  }
  std::vector<bool>& is_used = sweep_->is_used;
  const bool is_done = sweep_->values.visit_slice(index, [&](Revision put) {
    const std::size_t at = count_before(put);
    if (at < is_used.size() && spans_[at].first <= put) is_used[at] = true;
  });
  if (!is_done) return;
  drop_unused(is_used);
  sweep_.reset();
}

void RevisionTimes::drop_unused(const std::vector<bool>& is_used) {
  kept_ = 0;
  for (std::size_t at = 0; at < is_used.size(); ++at) {
    const TimeSpan span = spans_[at];
    if (is_used[at]) {
      spans_[kept_++] = span;
    } else if (at > 0 && !is_used[at - 1]) {
      changes_.back().last = span.last;
    } else {
      changes_.push_back({span.first, span.last, std::nullopt});
    }
  }
  spans_.erase(spans_.begin() + static_cast<std::ptrdiff_t>(kept_),
               spans_.begin() + std::ssize(is_used));
}

}  // namespace quorate::mvcc
