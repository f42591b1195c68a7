// The user's invariants: the age is true; every moment inside the retention window and older than
// the age restores exactly; today's key restores the newest state; a cluster stays in its history;
// and a healthy bucket catches up.
#include <algorithm>

#include <fmt/format.h>

#include "tests/sim/failure.h"
#include "tests/sim/uploads/world.h"

namespace quorate::sim::uploads {

using namespace std::chrono_literals;

Index World::last_change_up_to(Index index) const {
  while (index != Index{} && !is_change(index)) index = index.prev();
  return index;
}

Index World::last_change_before(Time time) const {
  const auto later =
      std::ranges::lower_bound(entries_.begin() + 1, entries_.end(), time, {}, &Entry::committed);
  return last_change_up_to(Index{static_cast<std::uint64_t>(later - entries_.begin() - 1)});
}

// A member may count on the state of `moment` without knowing of a loss: for a minute, and in an
// idle cluster until the next write or for an hour.
bool World::may_be_unnoticed(Time lost, Time moment, Time slack) const {
  if (calm_since_ <= lost && scheduler.now() - lost > 65s) return false;
  const bool is_idle = last_change_before(moment - slack) <= last_change_before(lost);
  return moment - lost <= (is_idle ? 61min : 1min);
}

void World::check_age(const Host& host) {
  const auto report = host.serves() ? host.restorable() : std::nullopt;
  if (!report) return;
  const backup::UploadState& state = host.state();
  const std::string& history = state.progress.history;
  if (history == abandoned_history_) return;
  ++counts_.checked_ages;
  const auto growth =
      state.verified_at ? state.timeline.next_growth(*state.verified_at) : std::nullopt;
  const bool has_own_listing =
      state.bucket.check && state.seen.now - state.bucket.check->began <= 61s;
  claim(
      state.listing.error.empty() || has_own_listing || !growth || state.seen.now - *growth <= 61s,
      "a member reports an age although it has had no listing for a minute of writes");
  const Time moment = scheduler.now() - std::chrono::ceil<Time>(report->age);
  // A member that lags hears of later entries only with the next notes.
  const Time slack = host.lagged_at + 5s >= moment - 1min ? 1min : 4s;
  const Bucket::Object* newest = bucket.newest(history, [&](const Bucket::Object& each) {
    return !each.lost || may_be_unnoticed(*each.lost, moment, slack);
  });
  const bool is_zero = report->age == 0s;
  const Index needed = std::max(last_change_before(moment - slack),
                                is_zero ? last_change_up_to(host.applied()) : Index{});
  // For a snapshot from before its start, a member without changes has only the listing's times.
  const bool is_true = newest != nullptr && newest->stored.end.revision >= report->revision &&
                       (newest->stored.end.index >= needed ||
                        (!is_zero && !policy.is_continuous &&
                         moment <= std::min(newest->made + skew_max_, newest->uploaded) + slack));
  if (!is_true) {
    throw Failure{fmt::format(
        "at {} ms, m{} reports revision {} as of {} ms, which needs index {}; the bucket has {}",
        scheduler.now() / 1ms, host.id().value(), report->revision.value(), moment / 1ms,
        needed.value(), newest == nullptr ? 0 : newest->stored.end.index.value())};
  }
  if (has_one_key_since_ <= scheduler.now() && !needs_only_todays_key(history)) {
    throw Failure{fmt::format(
        "at {} ms, m{} in phase {} reports an age of {} ms, but today's key does not restore",
        scheduler.now() / 1ms, host.id().value(), static_cast<int>(state.bucket.phase),
        report->age / 1ms)};
  }
  if (rng.chance(1, 2)) check_moment(state, moment - slack);
}

bool World::needs_only_todays_key(const std::string& history) const {
  return std::ranges::all_of(bucket.restore(history, {}).keys,
                             [&](std::uint32_t key) { return key == policy.recipients; });
}

// A gap may stay only if no member had its changes, or while a member has yet to upload them.
Index World::end_of_lost_changes(const backup::Progress& progress) const {
  Index end = progress.since;
  for (const auto& host : hosts) {
    if (host->runs() && host->state().progress.since == progress.since &&
        host->state().spool.before_gap.end == Index{}) {
      end = std::min(end, host->whole_since);
    }
  }
  for (const auto& [from, to] : gaps) {
    if (from < end) end = std::max(end, to);
  }
  return std::min(end, progress.since);
}

// The window begins anew with the first snapshot after lost changes or lost objects.
void World::check_moment(const backup::UploadState& state, Time latest) {
  const backup::Progress& progress = state.progress;
  if (state.lacks_objects() || (policy.is_continuous && progress.end == Index{})) return;
  const Bucket::Objects& objects = bucket.objects(progress.history);
  const auto first =
      std::find_if(objects.lower_bound(std::max(end_of_lost_changes(progress), lost_index_)),
                   objects.end(), [&](const auto& each) {
                     return !each.second.stored.after && each.second.made > bucket.lost_at;
                   });
  if (first == objects.end()) return;
  const Time earliest = std::max(window_begin_, first->second.made) + 1ms;
  if (earliest > latest) return;
  const Time moment = rng.chance(1, 3) ? earliest : earliest + up_to(latest - earliest);
  const auto require = [&](bool holds, const char* how) {
    ++counts_.checked_moments;
    if (holds) return;
    throw Failure{fmt::format("at {} ms, the state of {} ms does not restore by {}",
                              scheduler.now() / 1ms, moment / 1ms, how)};
  };
  Index last = last_change_before(moment + 1us);
  if (policy.is_continuous) {
    // A snapshot's own revision is restored from the snapshot before it, which may be archived.
    const Entry& wanted = entry(last);
    const bool is_of_snapshot = std::any_of(first, objects.end(), [&](const auto& each) {
      return !each.second.stored.after && each.second.stored.end.revision == wanted.revision;
    });
    if (is_of_snapshot && std::any_of(objects.begin(), objects.end(), [](const auto& each) {
          return each.second.stored.is_archived;
        })) {
      return;
    }
    require(
        bucket.restore(progress.history, {.revision = wanted.revision}).content == wanted.content,
        "its revision");
  } else {
    for (const auto& [index, object] : objects) {
      if (object.made <= moment) last = index;
    }
  }
  if (skew_max_ > 0s) return;
  const auto restored = bucket.restore(progress.history, {.time = Clock::Wall{1'000h + moment}});
  require(restored.content == entry(last).content, "its time");
}

// The window has the last --backup-keep snapshots, and the moments within --backup-max-age. S3 has
// no transactions, so an object may be lost between the listing and the deletes.
void World::retain(const backup::UploadActions::Remove& remove, const backup::Retention& retention,
                   Time listed) {
  if (retention.age_max > 0s) {
    const Time age_max = std::chrono::duration_cast<Time>(retention.age_max);
    window_begin_ = std::max(window_begin_, scheduler.now() - age_max);
  }
  std::uint64_t count = 0;
  const Bucket::Objects& objects = bucket.objects(remove.history);
  for (auto each = objects.rbegin(); each != objects.rend() && count < retention.count; ++each) {
    if (each->second.stored.after || ++count < retention.count) continue;
    for (auto older = each; older != objects.rend(); ++older) {
      if (!older->second.stored.after) window_begin_ = std::max(window_begin_, older->second.made);
    }
  }
  // An older snapshot may arrive later, from a member that was cut off. It widens no window.
  const auto oldest = std::ranges::find_if(objects, [&](const auto& each) {
    return !each.second.stored.after && each.second.listed_from <= listed;
  });
  if (oldest != objects.end()) window_begin_ = std::max(window_begin_, oldest->second.made);
  const Index before = bucket.newest_index(remove.history);
  bucket.remove(remove.history, remove.old);
  claim(bucket.newest_index(remove.history) >= before || bucket.lost_at >= listed,
        "retention has deleted the newest restorable state");
}

// A start with new recipients is a new writer. It may be unreachable for longer than others wait.
void World::check_histories() const {
  claim(bucket.history_count() <= 1 || may_split_, "the cluster has split its history");
}

bool World::has_caught_up() const {
  const bool is_current = std::ranges::all_of(hosts, [&](const auto& host) {
    const auto report = host->restorable();
    return report && report->age == 0s && backup::error_of(host->state()).empty() &&
           host->state().progress.history == history() && !backup::can_fill_gap(host->state());
  });
  return is_current && restores_last_write(history()) && needs_only_todays_key(history());
}

bool World::restores_last_write(const std::string& history) const {
  return bucket.restore(history, {}).content == entries_.back().content;
}

}  // namespace quorate::sim::uploads
