#include "server/backup/restore/archive_times.h"

#include <compare>

#include <fmt/format.h>

#include "common/ensure.h"
#include "common/fs/posix_disk.h"
#include "common/text/typed_time.h"
#include "server/backup/restore/restore_point.h"
#include "server/mvcc/times/time_search.h"

namespace quorate::backup {
namespace {

// A file shows only the time of its first block, and a wrong clock may have begun several files.
// So this much is read on each side of the place where the first blocks pass the time.
constexpr std::uint64_t kNeighbourBytes = std::uint64_t{128} << 20;

struct Reading {
  Index index{};
  Revision revision{};
  // Both count up to here. Two readings with the same counts are the same state.
  std::uint64_t change_count = 0;
  std::uint64_t future_count = 0;

  friend auto operator<=>(const Reading&, const Reading&) = default;
};

Clock::Wall horizon_at(Clock::Wall now) {
  return std::min(now, Clock::Wall::max() - kLongSilence) + kLongSilence;
}

void add_neighbours(const std::vector<Segment>& segments, std::size_t at,
                    std::vector<bool>& is_needed) {
  std::uint64_t bytes = 0;
  for (std::size_t each = at; each > 0 && bytes < kNeighbourBytes; bytes += segments[each].bytes) {
    is_needed[--each] = true;
  }
  bytes = 0;
  for (std::size_t each = at + 1; each < segments.size() && bytes < kNeighbourBytes; ++each) {
    is_needed[each] = true;
    bytes += segments[each].bytes;
  }
}

std::vector<bool> segments_to_read(const std::vector<Segment>& segments, Clock::Wall time) {
  std::vector<bool> is_needed(segments.size());
  for (std::size_t at = 0; at < segments.size(); ++at) {
    const Segment& segment = segments[at];
    const bool is_file = !segment.source;
    const bool is_last = at + 1 == segments.size();
    Clock::Wall begin = segment.first_time;
    Clock::Wall end = segment.end.time;
    if (is_file) end = is_last ? Clock::Wall::max() : segments[at + 1].first_time;
    if (!is_file && at > 0) begin = segments[at - 1].end.time;
    // A time before or after all backups is looked for in the first or the last segment.
    const bool passes = (at == 0 || begin <= time) == (is_last || end > time);
    const bool goes_back = std::chrono::floor<std::chrono::seconds>(begin) - kSmallStep >
                           std::chrono::floor<std::chrono::seconds>(end);
    if (!passes && !goes_back && !(is_file && is_last)) continue;
    is_needed[at] = true;
    if (at > 0) is_needed[at - 1] = true;
    if (passes && is_file) add_neighbours(segments, at, is_needed);
  }
  return is_needed;
}

// Tells the rule what each block and snapshot proves.
class ArchiveSearch {
 public:
  // The arguments must outlive the search.
  ArchiveSearch(const History& history, const Wanted& wanted)
      : history_{history},
        wanted_{wanted},
        time_{*wanted.time},
        horizon_{horizon_of(wanted)},
        is_bucket_{!history.segments.empty() && history.segments.front().source},
        search_{time_, horizon_, {}} {}

  void add_block(const BlockHead& head, std::string_view payload);
  void add_unread(Index after, const Point& end);  // an object, by its name
  // The entries up to the next block are not read, but they are not a gap.
  void skip() { is_skipping_ = true; }
  [[nodiscard]] TimePlace finish();

 private:
  struct Dated {
    Reading before;
    Clock::Wall time;
  };

  [[nodiscard]] bool go_on_with(Index after, Index last);
  void add_snapshots_up_to(Index index);
  void add_snapshot(const Point& snapshot);
  void add_gap();
  void add_change(const Point& end, StartId writer);
  void add_later(const Dated& later, StartId writer);
  [[nodiscard]] bool is_small_step(Clock::Wall time, StartId writer) const;
  [[nodiscard]] std::string point_at(Index index) const;
  void name_states(const Reading& earliest, const Reading& latest, TimePlace& place) const;

  const History& history_;
  const Wanted& wanted_;
  const Clock::Wall time_;
  const Clock::Wall horizon_;
  const bool is_bucket_;
  mvcc::TimeSearch<Reading, Clock::Wall> search_;

  std::size_t snapshot_count_ = 0;  // that were added
  Reading reached_;
  bool is_skipping_ = false;
  bool is_in_gap_ = false;                   // no change and no snapshot has followed the gap yet
  std::optional<Clock::Wall> exact_time_;    // of the last block that has one
  std::optional<Dated> snapshot_after_gap_;  // has a later time, but its changes may be older
  Clock::Wall peak_;                         // the latest time after the wanted one
  StartId peak_writer_;
  bool has_large_step_ = false;
  Index last_base_;
};

void ArchiveSearch::add_block(const BlockHead& head, std::string_view payload) {
  const Point& end = head.end;
  const Timing timing = timing_of(payload);
  // A block without a time of its own has none, or repeats the last exact one (block_times.h).
  const bool is_repeated = timing == Timing::exact &&
                           std::exchange(exact_time_, end.time).value_or(end.time) == end.time;
  if (!go_on_with(head.after, end.index)) return;
  const bool is_change =
      has_changes(payload) && (!wanted_.needs_only_keys || end.revision > reached_.revision);
  // The entries of a late block may be much older, so only an early time says something.
  const bool is_useless = end.time == Clock::Wall{} || (timing == Timing::late && end.time > time_);
  if (is_change && !is_useless) return add_change(end, parse_start(payload));
  if (end.time > time_ && !is_useless) add_later({reached_, end.time}, parse_start(payload));
  reached_.index = end.index;
  reached_.revision = end.revision;
  if (!is_useless && !is_repeated && !is_in_gap_) search_.add_mark(reached_, end.time);
}

void ArchiveSearch::add_unread(Index after, const Point& end) {
  if (go_on_with(after, end.index)) add_change(end, {});
}

// Returns false if the entries were added before.
bool ArchiveSearch::go_on_with(Index after, Index last) {
  add_snapshots_up_to(after);
  if (last < reached_.index || (last == reached_.index && after < last)) return false;
  const bool is_after_skip = std::exchange(is_skipping_, false);
  if (after > reached_.index && reached_.index != Index{} && !is_after_skip) add_gap();
  reached_.index = std::max(reached_.index, after);
  return true;
}

void ArchiveSearch::add_snapshots_up_to(Index index) {
  const std::vector<SnapshotInfo>& snapshots = history_.snapshots;
  while (snapshot_count_ < snapshots.size() && snapshots[snapshot_count_].point.index <= index) {
    add_snapshot(snapshots[snapshot_count_++].point);
  }
}

// A snapshot's time is read after its state, and its member may lag. So it is only a mark, unless
// the snapshot is all that is known of some changes.
void ArchiveSearch::add_snapshot(const Point& snapshot) {
  if (snapshot.time <= time_ && is_small_step(snapshot.time, {})) last_base_ = snapshot.index;
  if (snapshot.index < reached_.index) return;
  if (snapshot.index > reached_.index && reached_.index != Index{} && !is_skipping_) add_gap();
  if (std::exchange(is_in_gap_, false)) {
    if (snapshot.time <= time_) return add_change(snapshot, {});
    snapshot_after_gap_ = {reached_, snapshot.time};
  }
  reached_.index = snapshot.index;
  reached_.revision = snapshot.revision;
  search_.add_mark(reached_, snapshot.time);
}

void ArchiveSearch::add_gap() {
  is_in_gap_ = true;
  if (const auto snapshot = std::exchange(snapshot_after_gap_, {})) add_later(*snapshot, {});
}

void ArchiveSearch::add_change(const Point& end, StartId writer) {
  const Reading before = reached_;
  reached_ = {end.index, end.revision, before.change_count + 1, before.future_count};
  is_in_gap_ = false;
  if (end.time > horizon_) ++reached_.future_count;
  if (end.time > time_) return add_later({before, end.time}, writer);
  snapshot_after_gap_.reset();
  if (!is_small_step(end.time, writer)) has_large_step_ = true;
  search_.add_change(before, reached_, end.time);
}

void ArchiveSearch::add_later(const Dated& later, StartId writer) {
  search_.add_change(later.before, later.before, later.time);
  if (later.time > horizon_ || later.time <= peak_) return;
  peak_ = later.time;
  peak_writer_ = writer;
}

// All members write to a bucket. The writer of a snapshot is not known here.
bool ArchiveSearch::is_small_step(Clock::Wall time, StartId writer) const {
  const bool is_other_clock = is_bucket_ && (writer != peak_writer_ || writer == StartId{});
  return peak_ - (is_other_clock ? kLongSilence : kSmallStep) <= time;
}

std::string ArchiveSearch::point_at(Index index) const {
  return point_of(history_, {.first = {}, .last = {index, {}, {}}});
}

void ArchiveSearch::name_states(const Reading& earliest, const Reading& latest,
                                TimePlace& place) const {
  const std::string last = std::to_string(latest.revision.value());
  if (earliest.index < history_.snapshots.front().point.index) {
    place.readings = "revision " + last + " or any before";
  } else if (earliest.revision != latest.revision) {
    place.readings = revision_range(earliest.revision, latest.revision);
  } else {
    place.has_points = true;
    place.readings = fmt::format(
        "the restore point {} or {}, which have revision {}, and differ in leases, users or v2 "
        "keys",
        point_at(earliest.index), point_at(latest.index), last);
  }
}

TimePlace ArchiveSearch::finish() {
  add_snapshots_up_to(Index{UINT64_MAX});
  if (snapshot_after_gap_ && search_.first_pass()) add_later(*snapshot_after_gap_, {});
  const Reading earliest = search_.earliest();
  const Reading latest = std::max(earliest, search_.latest(reached_));
  TimePlace place{.earliest = earliest.index, .latest = earliest.index};
  if (const auto& pass = search_.first_pass()) {
    place.first_pass = pass->index;
    place.last_base = std::max(pass->index, last_base_);
  }
  if (earliest.change_count == latest.change_count) return place;
  place.latest = latest.index;
  if (latest.index < history_.snapshots.front().point.index) return place;
  name_states(earliest, latest, place);
  place.is_unknown = has_large_step_ || earliest.future_count != latest.future_count;
  return place;
}

// The restore reports what it cannot read, if it needs that segment. Here the segment's name stands
// in for its blocks, or else they are a gap.
void search_segment(const Segment& segment, ArchiveSearch& search) {
  PosixDisk disk;
  const Status read = read_blocks(disk, std::span{&segment, 1},
                                  [&](const BlockHead& head, std::string_view payload) {
                                    search.add_block(head, payload);
                                    return Result<bool>{true};
                                  });
  if (!read && segment.source && segment.after) search.add_unread(*segment.after, segment.end);
}

}  // namespace

TimePlace place_time(const History& history, const Wanted& wanted) {
  ENSURE(wanted.time);
  const std::vector<Segment>& segments = history.segments;
  ArchiveSearch search{history, wanted};
  const std::vector<bool> is_needed = segments_to_read(segments, *wanted.time);
  for (std::size_t at = 0; at < segments.size(); ++at) {
    if (is_needed[at]) {
      search_segment(segments[at], search);
    } else {
      search.skip();
    }
  }
  return search.finish();
}

std::string revision_range(Revision first, Revision last) {
  return fmt::format("any revision from {} to {}", first.value(), last.value());
}

std::string describe_readings(const TimePlace& place, Clock::Wall time) {
  const char* const cause = place.is_unknown
                                ? " is unknown, because a clock was wrong or was set back"
                                : " is not exact, because clocks have differed a little";
  return "the state of " + local_time(time) + cause + ": it may be " + place.readings;
}

std::string revision_advice(const Wanted& wanted) {
  return ". Find the revision with `log --from-file`, and give it to --" + wanted.revision_flag;
}

Error unknown_state(const TimePlace& place, const Wanted& wanted) {
  const std::string advice = place.has_points ? ". Give one to --point" : revision_advice(wanted);
  return {Code::failed_precondition, describe_readings(place, *wanted.time) + advice};
}

Clock::Wall horizon_of(const Wanted& wanted) {
  const Clock::Wall time = wanted.time.value_or(wanted.now);
  if (time > horizon_at(wanted.now)) return Clock::Wall::max();
  return horizon_at(std::max(wanted.now, time));
}

void LatestTime::add(Clock::Wall time, TimeOf kind) {
  if (time == Clock::Wall{}) return;
  future_ = time > horizon_ ? std::max(future_, time) : Clock::Wall{};
  if (time > horizon_) return;
  if (kind == TimeOf::state) {
    seen_ = std::max(seen_, time);
    return;
  }
  if (seen_ - kLongSilence > time) seen_ = {};
  changed_ = std::max(changed_, time);
}

SpanTimes::SpanTimes(const Point& snapshot, Clock::Wall now)
    : first_{snapshot}, horizon_{horizon_at(now)}, latest_{horizon_} {
  latest_.add(snapshot.time, TimeOf::state);
}

void SpanTimes::add(Clock::Wall time, TimeOf kind) {
  if (kind == TimeOf::change && first_.time > horizon_ && time <= horizon_) first_.time = time;
  latest_.add(time, kind);
}

Span SpanTimes::finish(Point last, std::optional<Gap> gap) const {
  last.time = latest_.value();
  return {{first_.index, first_.revision, std::min(first_.time, last.time)}, last, std::move(gap)};
}

void SpanTimes::add_snapshot(const Point& snapshot, Clock::Wall now, Span& span) {
  Clock::Wall& last = span.last.time;
  const bool is_ahead = snapshot.time > horizon_at(now) && last <= horizon_at(now);
  if (snapshot.index == span.last.index && !is_ahead) last = std::max(last, snapshot.time);
}

}  // namespace quorate::backup
