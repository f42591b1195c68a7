#include "server/backup/bucket/review.h"

#include <algorithm>

#include "server/backup/bucket/selection.h"

namespace quorate::backup {
namespace {

Index snapshot_index_of(const Progress& progress) {
  return progress.snapshot ? progress.snapshot->end.index : Index{};
}

// Up to here, a member has checked the writers of the snapshots. They may be forgotten by now.
Index checked_snapshot_of(const Progress& progress) {
  return std::max(snapshot_index_of(progress), progress.lost_snapshot);
}

// A plan may end with an object behind a gap, which a restore cannot reach.
Stored last_reached(const Selection& plan) {
  const Stored* last = &plan.snapshot;
  for (const Stored& each : plan.changes) {
    if (each.after <= last->end.index) last = &each;
  }
  return *last;
}

// An earlier snapshot of the same index is no substitute, because it may need a former key.
// Changes that still wait for their snapshot count too, because that snapshot will rely on them.
bool has_objects(const Progress& expected, const Listing& listing) {
  const Point newest = listing.snapshots.empty() ? Point{} : listing.snapshots.back().end;
  if (expected.snapshot && order_of(newest) < order_of(expected.snapshot->end)) return false;
  const Stored base{.end = {std::max(newest.index, expected.since), {}, {}}};
  const auto plan = select_objects({{base}, listing.changes}, {});
  return plan && last_reached(*plan).end.index >= expected.end;
}

// A restore fails at an archived object, and does not fall back on an earlier one.
bool drop_up_to_archived(std::vector<Stored>& objects) {
  const auto end = std::find_if(objects.rbegin(), objects.rend(), [](const Stored& each) {
                     return each.is_archived;
                   }).base();
  const bool has_archived = end != objects.begin();
  objects.erase(objects.begin(), end);
  return has_archived;
}

// Example: a data directory is copied at index 100, and the original goes on to upload index 200.
// The copy has the same cluster id and history, and soon an index 200 of its own. But no member of
// the copy has met the writer of that object, or else only up to index 100.
bool is_own(const Stored& object, const std::vector<Note>& notes) {
  const auto writer = std::ranges::find(notes, object.writer, &Note::start);
  if (writer != notes.end()) return writer->uploads.may_include(object);
  return std::ranges::any_of(notes, [&](const Note& note) {
    return std::ranges::any_of(note.starts, [&](const KnownStart& each) {
      return each.start == object.writer && object.end.index <= each.last;
    });
  });
}

// An unknown writer may have had any recipients that the snapshots show.
std::uint32_t recipients_of(StartId writer, const std::vector<Stored>& snapshots,
                            const std::vector<Note>& notes) {
  for (const Note& note : notes) {
    const auto known = std::ranges::find(note.starts, writer, &KnownStart::start);
    if (known != note.starts.end() && known->recipients != 0) return known->recipients;
  }
  std::uint32_t former = 0;
  for (const Stored& each : snapshots) {
    if (each.writer == writer) return each.recipients;
    if (each.is_encrypted && each.recipients != snapshots.back().recipients) {
      former = each.recipients;
    }
  }
  return former;
}

}  // namespace

Index first_to_list(const Progress& expected, Index checked_end) {
  return std::min(checked_end, snapshot_index_of(expected));
}

Review review(const Progress& expected, Index checked_end, Listing listing) {
  Review found{.progress = expected};
  for (std::vector<Stored>* objects : {&listing.snapshots, &listing.changes}) {
    std::erase_if(*objects, [](const Stored& each) { return each.bytes == 0; });
    for (const Stored& each : *objects) {
      const Index checked = each.after ? checked_end : checked_snapshot_of(expected);
      if (each.end.index > checked) found.unchecked.push_back(each);
    }
    if (objects == &listing.snapshots) found.snapshots = *objects;
    found.has_archived |= drop_up_to_archived(*objects);
  }
  found.is_complete = has_objects(expected, listing);
  if (const auto plan = select_objects(listing, {})) {
    found.newest = last_reached(*plan);
    found.plan_length = plan->changes.size();
  }
  for (const Stored& each : listing.changes) {
    std::erase_if(found.last_changes,
                  [&](const Stored& last) { return last.writer == each.writer; });
    found.last_changes.push_back(each);
  }
  std::ranges::sort(listing.changes, {}, &Stored::after);
  for (const Stored& each : listing.snapshots) found.progress.add(each);
  for (const Stored& each : listing.changes) found.progress.add(each);
  return found;
}

bool was_encrypted_before(const Listing& other, const std::vector<Stored>& own) {
  const auto is_earlier = [&](const Stored& object) {
    return object.is_encrypted && std::ranges::all_of(own, [&](const Stored& each) {
             return object.end.time <= each.end.time;
           });
  };
  return std::ranges::any_of(other.snapshots, is_earlier) ||
         std::ranges::any_of(other.changes, is_earlier);
}

bool has_diverged(const Review& review, const Progress& progress, Index checked_end,
                  const std::vector<Note>& notes) {
  return std::ranges::any_of(review.unchecked, [&](const Stored& each) {
    return each.end.index > (each.after ? checked_end : checked_snapshot_of(progress)) &&
           !is_own(each, notes);
  });
}

Progress with_recipients(const Review& review, const std::vector<Note>& notes) {
  Progress progress = review.progress;
  for (Stored last : review.last_changes) {
    if (last.is_encrypted) last.recipients = recipients_of(last.writer, review.snapshots, notes);
    progress.add(last);
  }
  return progress;
}

Progress after_loss(Progress progress, const Review& review) {
  ++progress.epoch;
  progress.since = progress.end;
  progress.lost_snapshot = checked_snapshot_of(progress);
  progress.snapshot = progress.scheduled = std::nullopt;
  std::vector<Stored> snapshots = review.snapshots;
  drop_up_to_archived(snapshots);
  for (const Stored& each : snapshots) progress.add(each);
  return progress;
}

}  // namespace quorate::backup
