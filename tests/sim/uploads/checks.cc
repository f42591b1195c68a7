// The invariants: the age is true, retention keeps the last restorable state, a cluster stays in
// its history, and a healthy bucket catches up.
#include <algorithm>

#include <fmt/format.h>

#include "tests/sim/failure.h"
#include "tests/sim/uploads/world.h"

namespace quorate::sim::uploads {

using namespace std::chrono_literals;

Index World::last_change_before(Time time) const {
  const auto later = std::ranges::lower_bound(entries_, time, {}, &Entry::committed);
  Index index{static_cast<std::uint64_t>(later - entries_.begin())};
  while (index != Index{} && !is_change(index)) index = index.prev();
  return index;
}

// A member may vouch for the state of `claimed` without knowing of a deletion: for a minute, and
// in an idle cluster until the next write or for an hour.
bool World::may_be_unnoticed(Time deleted, Time claimed, Time slack) const {
  if (calm_since_ <= deleted && scheduler.now() - deleted > 65s) return false;
  const bool is_idle = last_change_before(claimed - slack) <= last_change_before(deleted);
  return claimed - deleted <= (is_idle ? 61min : 1min);
}

void World::check_age(const Host& host) {
  const auto report =
      host.reconciler() != nullptr ? host.reconciler()->report().restorable : std::nullopt;
  if (!report) return;
  ++counts_.checked_ages;
  const backup::UploadState& state = host.reconciler()->state();
  const bool has_own_listing = state.view && state.now - state.view->began <= 61s;
  claim(state.listing.error.empty() || has_own_listing || !state.written_at ||
            state.now - *state.written_at <= 61s,
        "a member reports an age although it has had no listing for a minute of writes");
  const auto claimed = std::chrono::duration_cast<Time>(report->at.time_since_epoch());
  // A member that lags hears of later entries only with the next notes.
  const Time slack = host.lagged_at + 5s >= claimed - 1min ? 1min : 4s;
  const Bucket::Object* newest =
      bucket.newest(host.reconciler()->state().progress.history, [&](const Bucket::Object& each) {
        return !each.deleted || may_be_unnoticed(*each.deleted, claimed, slack);
      });
  const Index needed = last_change_before(claimed - slack);
  // For a state from before its start, a member has only the times in the listing.
  const bool is_true = newest != nullptr && newest->stored.end.revision >= report->revision &&
                       (newest->stored.end.index >= needed ||
                        claimed <= std::min(newest->made + skew_max_, newest->uploaded) + slack);
  if (is_true) return;
  throw Failure{fmt::format(
      "at {} ms, m{} reports revision {} as of {} ms, which needs index {}; the bucket restores {}",
      scheduler.now() / 1ms, host.id().value(), report->revision.value(), claimed / 1ms,
      needed.value(), newest == nullptr ? 0 : newest->stored.end.index.value())};
}

// S3 has no transactions, so an object may be lost between the listing and the deletes.
void World::check_retention(const std::string& history, Index before, Clock::Steady listed) const {
  claim(bucket.newest_index(history) >= before || bucket.lost_at >= listed.time_since_epoch(),
        "retention has deleted the newest restorable state");
}

// The only member that knows a history or a writer may be unreachable for longer than others wait.
void World::check_histories() const {
  claim(bucket.history_count() <= 1 || may_split_, "the cluster has split its history");
}

bool World::has_caught_up() const {
  const std::string& history = hosts[0]->reconciler()->state().progress.history;
  return bucket.newest_index(history) >= last_change_before(Time::max()) &&
         bucket.newest_index(history) != Index{} &&
         std::ranges::all_of(hosts, [&](const auto& host) {
           const auto report = host->reconciler()->report();
           return report.restorable && report.error.empty() &&
                  host->reconciler()->state().progress.history == history &&
                  host->clock.now() - report.restorable->at < 2s;
         });
}

}  // namespace quorate::sim::uploads
