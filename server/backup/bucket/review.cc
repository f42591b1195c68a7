#include "server/backup/bucket/review.h"

#include <algorithm>

#include "server/backup/bucket/selection.h"

namespace quorate::backup {
namespace {

Index snapshot_index_of(const Progress& progress) {
  return progress.snapshot ? progress.snapshot->end.index : Index{};
}

// A plan may end with an object behind a gap, which a restore cannot reach.
Stored last_reached(const Selection& plan) {
  const Stored* last = &plan.snapshot;
  for (const Stored& each : plan.changes) {
    if (each.after <= last->end.index) last = &each;
  }
  return *last;
}

// Changes that still wait for their snapshot count too, because that snapshot will rely on them.
bool has_claimed_objects(const Progress& claims, const Listing& listing) {
  const Index newest = listing.snapshots.empty() ? Index{} : listing.snapshots.back().end.index;
  if (newest < snapshot_index_of(claims)) return false;
  const Stored base{.end = {std::max(newest, claims.since), {}, {}}};
  const auto plan = select_objects({{base}, listing.changes}, {});
  return plan && last_reached(*plan).end.index >= claims.end;
}

void add_unclaimed(const std::vector<Stored>& objects, Index claimed, std::vector<Stored>& last) {
  for (const Stored& object : objects) {
    if (object.end.index <= claimed) continue;
    const auto known = std::ranges::find(last, object.writer, &Stored::writer);
    if (known == last.end()) {
      last.push_back(object);
    } else if (known->end.index < object.end.index) {
      *known = object;
    }
  }
}

}  // namespace

Index first_to_list(const Progress& claims, Index trusted) {
  return std::min(trusted, snapshot_index_of(claims));
}

Review review(const Progress& claims, Index trusted, Listing listing) {
  const auto is_empty = [](const Stored& object) { return object.bytes == 0; };
  std::erase_if(listing.snapshots, is_empty);
  std::erase_if(listing.changes, is_empty);
  Review found{.snapshots = listing.snapshots,
               .is_complete = has_claimed_objects(claims, listing),
               .progress = claims};
  if (const auto plan = select_objects(listing, {})) {
    found.newest = last_reached(*plan);
    found.plan_length = plan->changes.size();
  }
  add_unclaimed(listing.snapshots, snapshot_index_of(claims), found.unclaimed);
  add_unclaimed(listing.changes, trusted, found.unclaimed);
  std::ranges::sort(listing.changes, {}, &Stored::after);
  for (const Stored& each : listing.snapshots) found.progress.add(each);
  for (const Stored& each : listing.changes) found.progress.add(each);
  return found;
}

// Example: a data directory is copied at index 100, and the original goes on to upload index 200.
// The copy has the same cluster id and history, and soon an index 200 of its own. But no member of
// the copy has met the writer of that object, or else only up to index 100.
bool is_foreign(const Review& review, const std::vector<Witness>& witnesses) {
  return std::ranges::any_of(review.unclaimed, [&](const Stored& object) {
    return std::ranges::none_of(witnesses, [&](const Witness& each) {
      return each.start == object.writer && object.end.index <= each.last;
    });
  });
}

Progress after_loss(const Progress& claims, const Review& review) {
  Progress progress = claims;
  ++progress.epoch;
  progress.since = progress.end;
  progress.snapshot = progress.scheduled = std::nullopt;
  for (const Stored& each : review.snapshots) progress.add(each);
  return progress;
}

}  // namespace quorate::backup
