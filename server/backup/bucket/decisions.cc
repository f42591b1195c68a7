#include "server/backup/bucket/decisions.h"

#include <algorithm>
#include <tuple>

#include "server/backup/rotation.h"

namespace quorate::backup {
namespace {

bool is_witnessed(const Stored& object, const std::vector<Note>& notes) {
  return std::ranges::any_of(notes, [&](const Note& note) {
    return std::ranges::any_of(note.witnesses, [&](const Witness& each) {
      return each.start == object.writer && object.end.index <= each.last;
    });
  });
}

Index last_index_of(const std::vector<Stored>& objects) {
  return objects.empty() ? Index{} : objects.back().end.index;
}

}  // namespace

bool can_continue(const Note& note, const Progress& progress) {
  return progress.end != Index{} && note.spool_since && *note.spool_since <= progress.clean;
}

MemberId choose_uploader(const std::vector<Note>& notes, const Progress& progress) {
  ENSURE(!notes.empty());
  // Without a leader nothing more is committed, and the member with the most entries saves them.
  const auto rank = [&](const Note& note) {
    return std::tuple{note.is_encrypting,
                      !note.is_failing,
                      note.is_continuous,
                      can_continue(note, progress),
                      note.has_leader ? Witness::kNoEnd : note.applied,
                      note.is_leader,
                      note.member};
  };
  return std::ranges::max_element(notes, {}, rank)->member;
}

// Example: a data directory is copied at index 100, and the original goes on to upload index 200.
// The copy has the same cluster id and history, and soon an index 200 of its own. But no member of
// the copy has met the writer of that object, or else only up to index 100.
Review review(const Progress& known, const Listing& listing, Index trusted,
              const std::vector<Note>& notes) {
  const Index snapshot = known.snapshot ? known.snapshot->end.index : Index{};
  const auto has_foreign = [&](const std::vector<Stored>& objects, Index own) {
    return std::ranges::any_of(objects, [&](const Stored& each) {
      return each.end.index > own && !is_witnessed(each, notes);
    });
  };
  if (has_foreign(listing.snapshots, snapshot) || has_foreign(listing.changes, trusted)) {
    return {Finding::foreign, known};
  }
  const Index newest = last_index_of(listing.snapshots);
  const bool lacks_changes =
      known.end > std::max({known.since, newest, last_index_of(listing.changes)});
  const bool is_lost = newest < snapshot || lacks_changes;
  Progress progress = is_lost ? Progress{known.epoch + 1, known.history} : known;
  progress.is_encrypted = known.is_encrypted;
  for (const Stored& each : listing.snapshots) progress.add(each);
  if (is_lost) return {Finding::lost, progress};
  std::vector<Stored> changes = listing.changes;
  std::ranges::sort(changes, {}, &Stored::after);
  for (const Stored& each : changes) progress.add(each);
  return {Finding::own, progress};
}

Progress after_gap(Progress progress, Index spool_since, const Point& state) {
  const bool reaches_snapshot = progress.snapshot && progress.snapshot->end.index >= spool_since;
  const Point& begin = reaches_snapshot ? progress.snapshot->end : state;
  progress.since = progress.end = progress.clean = begin.index;
  progress.revision = begin.revision;
  return progress;
}

std::optional<Occasion> snapshot_needed(const Progress& progress, Index applied, bool is_due,
                                        std::uint32_t recipients) {
  if (!progress.snapshot) return Occasion::schedule;
  const Stored& newest = *progress.snapshot;
  if (applied < std::max(newest.end.index, progress.since)) return std::nullopt;
  if (is_due && applied > newest.end.index) return Occasion::schedule;
  // With new recipients, their keys alone must restore the newest state.
  if (!progress.is_whole() || newest.recipients != recipients) return Occasion::gap;
  return std::nullopt;
}

Expired expired(const std::vector<Stored>& snapshots, const Retention& retention, Clock::Wall now) {
  Expired found;
  Rotation rotation{retention.count};
  for (auto each = snapshots.rbegin(); each != snapshots.rend(); ++each) {
    const bool is_old = retention.age_max.count() > 0 && each != snapshots.rbegin() &&
                        std::min(each->age, now - each->end.time) > retention.age_max;
    if (rotation.keeps(each->occasion) && !is_old) {
      found.changes_end = each->end.index;
    } else {
      found.snapshots.push_back(*each);
    }
  }
  return found;
}

}  // namespace quorate::backup
