#include "tests/sim/uploads/bucket.h"

#include <algorithm>

namespace quorate::sim::uploads {
namespace {

bool is_present(const Bucket::Object& object) {
  return !object.deleted;
}

}  // namespace

void Bucket::put(const std::string& history, const backup::Stored& stored, Time made) {
  const Time now = scheduler_.now();
  histories_[history].emplace(stored.end.index, Object{stored, made, now, now + listing_lag});
}

backup::Listing Bucket::list(const std::string& history, Index from) {
  backup::Listing listing;
  const auto objects = histories_.find(history);
  if (objects == histories_.end()) return listing;
  for (const auto& [index, object] : objects->second) {
    if (object.deleted || object.listed_from > scheduler_.now()) continue;
    if (object.stored.after && index < from) continue;
    auto& kind = object.stored.after ? listing.changes : listing.snapshots;
    kind.push_back(object.stored);
    kind.back().bytes = 1;
    kind.back().age = scheduler_.now() - object.uploaded;
  }
  std::ranges::stable_sort(listing.snapshots, {}, [](const backup::Stored& each) {
    return std::pair{each.end.index, each.end.time};
  });
  return listing;
}

void Bucket::remove(const std::string& history, const backup::Expired& old) {
  for (auto& [index, object] : histories_.at(history)) {
    const backup::Stored& stored = object.stored;
    const bool is_expired =
        stored.after
            ? index <= old.changes_end
            : std::ranges::any_of(old.snapshots, [&](const backup::Stored& each) {
                return each.end.index == stored.end.index && each.end.time == stored.end.time;
              });
    if (is_expired && !object.deleted) object.deleted = scheduler_.now();
  }
}

void Bucket::lose_objects(Rng& rng) {
  lost_at = scheduler_.now();
  for (auto& [history, objects] : histories_) {
    const std::uint64_t kind = rng.below(5);
    const std::uint64_t chosen = rng.below(std::min<std::size_t>(objects.size(), 12));
    std::uint64_t place = objects.size();  // 0 for the newest
    for (auto& [index, object] : objects) {
      --place;
      const bool is_changes = object.stored.after.has_value();
      const bool is_lost[] = {place == chosen, place <= chosen, is_changes, !is_changes, true};
      if (is_lost[kind] && !object.deleted) object.deleted = lost_at;
    }
  }
}

// Follows the chain by itself, so that a fault in the planner's use cannot hide in both.
const Bucket::Object* Bucket::newest(const std::string& history, const Filter& counts) const {
  const auto objects = histories_.find(history);
  if (objects == histories_.end()) return nullptr;
  const Object* last = nullptr;
  for (const auto& [index, object] : objects->second) {
    const std::optional<Index>& after = object.stored.after;
    if ((!after || (last != nullptr && *after <= last->stored.end.index)) && counts(object)) {
      last = &object;
    }
  }
  return last;
}

Index Bucket::newest_index(const std::string& history) const {
  const Object* last = newest(history, is_present);
  return last == nullptr ? Index{} : last->stored.end.index;
}

}  // namespace quorate::sim::uploads
