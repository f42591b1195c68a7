#include "tests/sim/uploads/bucket.h"

#include <algorithm>

namespace quorate::sim::uploads {
namespace {

bool is_present(const Bucket::Object& object) {
  return !object.lost;
}

bool is_listed(const Bucket::Object& object) {
  return !object.lost || object.stored.is_archived;
}

bool has_same_name(const backup::Stored& a, const backup::Stored& b) {
  return a.end.index == b.end.index && a.end.time == b.end.time && a.after == b.after &&
         a.writer == b.writer;
}

}  // namespace

void Bucket::put(const std::string& history, Object object) {
  object.uploaded = scheduler_.now();
  object.listed_from = object.uploaded + listing_lag;
  Objects& objects = histories_[history];
  for (auto [each, end] = objects.equal_range(object.stored.end.index); each != end; ++each) {
    if (!is_listed(each->second) || !has_same_name(each->second.stored, object.stored)) continue;
    if (is_present(each->second)) return;
    each->second.stored.is_archived = false;  // it is overwritten
  }
  objects.emplace(object.stored.end.index, std::move(object));
}

const Bucket::Objects& Bucket::objects(const std::string& history) const {
  const auto found = histories_.find(history);
  return found == histories_.end() ? none_ : found->second;
}

backup::Listing Bucket::list(const std::string& history, Index from) const {
  return list(history, from, scheduler_.now());
}

backup::Listing Bucket::list(const std::string& history, Index from, Time at) const {
  backup::Listing listing;
  for (const auto& [index, object] : objects(history)) {
    if (!is_listed(object) || object.listed_from > at) continue;
    if (object.stored.after && index < from) continue;
    auto& kind = object.stored.after ? listing.changes : listing.snapshots;
    backup::Stored& listed = kind.emplace_back(object.stored);
    listed.bytes = 1;
    listed.age = scheduler_.now() - object.uploaded;
    if (listed.after) listed.recipients = 0;  // not in the name
  }
  for (auto* kind : {&listing.snapshots, &listing.changes}) {
    std::ranges::stable_sort(*kind, {}, [](const backup::Stored& each) {
      return std::pair{each.end.index, each.end.time};
    });
  }
  return listing;
}

const Bucket::Object& Bucket::find(const std::string& history, const backup::Stored& name) const {
  auto each = objects(history).lower_bound(name.end.index);
  while (!is_listed(each->second) || !has_same_name(each->second.stored, name)) ++each;
  return each->second;
}

Bucket::Restored Bucket::restore(const std::string& history, const backup::Wanted& wanted) const {
  const auto plan = backup::select_objects(list(history, {}, Time::max()), wanted);
  if (!plan) return {};
  Restored restored;
  bool is_readable = true;
  const auto download = [&](const backup::Stored& name) -> const Object& {
    const Object& object = find(history, name);
    restored.keys.insert(object.stored.recipients);
    is_readable = is_readable && is_present(object);
    return object;
  };
  Index index = plan->snapshot.end.index;
  Record state = download(plan->snapshot).records.front();
  for (const backup::Stored& each : plan->rivals) download(each);
  bool is_over = false;
  for (const backup::Stored& each : plan->changes) {
    const std::vector<Record>& records = download(each).records;
    for (; !is_over && each.after <= index && index < each.end.index; index = index.next()) {
      const std::size_t at = index.value() - each.after->value();
      const Record& next = records[at + 1];
      if (records[at].content != state.content) return restored;  // of another copy
      const bool is_later = wanted.time && next.time > *wanted.time;
      is_over = is_later || state.revision == wanted.revision;
      if (!is_over) state = next;
    }
  }
  if (is_readable) restored.content = state.content;
  return restored;
}

void Bucket::remove(const std::string& history, const backup::Expired& old) {
  for (auto& [index, object] : histories_.at(history)) {
    const backup::Stored& stored = object.stored;
    const bool is_expired = stored.after
                                ? index <= old.changes_end
                                : std::ranges::any_of(old.snapshots, [&](const auto& each) {
                                    return has_same_name(each, stored);
                                  });
    if (!is_expired) continue;
    object.lost = object.lost.value_or(scheduler_.now());
    object.stored.is_archived = false;
  }
}

void Bucket::archive_objects(Rng& rng) {
  lost_at = scheduler_.now();
  const Time age_min = std::chrono::seconds{rng.below(60)};
  const std::uint64_t kind = rng.below(3);
  for (auto& [history, objects] : histories_) {
    for (auto& [index, object] : objects) {
      if (object.lost || *lost_at - object.uploaded < age_min) continue;
      if (kind == (object.stored.after ? 0U : 1U)) continue;
      object.lost = lost_at;
      object.stored.is_archived = true;
    }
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
      if (is_lost[kind] && !object.lost) object.lost = lost_at;
    }
  }
}

// Follows the chain by itself, so that a fault in the planner's use cannot hide in both.
const Bucket::Object* Bucket::newest(const std::string& history, const Filter& counts) const {
  const Object* last = nullptr;
  for (const auto& [index, object] : objects(history)) {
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
