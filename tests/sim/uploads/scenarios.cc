// Runs with one story each, and with stricter demands than random faults allow.
#include <algorithm>

#include "tests/sim/failure.h"
#include "tests/sim/uploads/world.h"

namespace quorate::sim::uploads {

using namespace std::chrono_literals;

void World::run_firewalled_uploader() {
  run_for(20s + up_to(1min));
  trace("the leader's requests time out");
  leader->is_firewalled = true;
  calm_since_ = Time::max();
  for (int count = 0; count < 400; ++count) {
    run_for(250ms);
    claim(bucket.newest_index(history()) >= last_change_before(scheduler.now() - 10s),
          "a change has needed more than 10 seconds");
  }
}

// A long history on a slow store.
void World::run_slow_listings() {
  run_for(30s);
  listing_time = 150s;
  calm_since_ = Time::max();
  run_for(5min);
  const Index before = last_change_before(scheduler.now());
  await(15min, "slow listings stop the uploads",
        [&] { return bucket.newest_index(history()) >= before; });
}

// The write at the end may be a mistake. It makes a snapshot due.
void World::run_idle_hours() {
  may_crash = false;
  run_for(1min);
  await_catch_up();
  run_for(12min);
  const std::uint64_t before = bucket.request_count;
  for (int count = 0; count < 130; ++count) {
    run_for(1min);
    claim(has_caught_up(), "an idle cluster's age is not zero");
  }
  // Two listings, and at most one call of retention after each.
  claim(bucket.request_count - before <= 4, "an idle cluster makes too many requests");
  commit(true);
  run_for(1min);
}

// The snapshot that has waited for the store is overdue itself by then.
void World::run_full_store() {
  bucket.is_full = true;
  calm_since_ = Time::max();
  run_for(5min + skew_max_);
  bucket.is_full = false;
  const Index before = last_index();
  await(2min + skew_max_, "the overdue snapshot waits for another interval",
        [&] { return bucket.newest_index(history()) >= before; });
}

// The last write may come after a quiet time, when the last listing is too old for an upload.
void World::run_planned_move() {
  run_for(30s + up_to(1min));
  is_writing_ = false;
  run_for(rng.chance(1, 2) ? up_to(5min) : 0s);
  const std::string name = history();
  commit(true);
  for (const auto& host : hosts) host->apply_up_to(last_index());
  trace("all members stop");
  for (const auto& host : hosts) host->stop();
  run_for(6s);
  claim(restores_last_write(name), "a clean stop has left the last write behind");
}

// Meanwhile the members stand in for each other.
void World::run_key_rotation() {
  run_for(30s);
  ++policy.recipients;
  has_one_key_since_ = calm_since_ = Time::max();
  for (const auto& host : hosts) {
    any_host().is_firewalled = rng.chance(1, 2);
    run_for(up_to(20s));
    if (host == hosts.back()) {
      for (const auto& each : hosts) each->is_firewalled = false;
    }
    restart(*host);
    if (rng.chance(1, 2)) leader = host.get();
  }
  has_one_key_since_ = scheduler.now() + 2s;
  run_for(40s);
  await_catch_up();
}

// A member catches up during an outage, and then leads.
void World::run_late_member() {
  run_for(30s);
  Host& late = any_host();
  bucket.is_down = true;
  calm_since_ = Time::max();
  late.kill();
  run_for(up_to(20s));
  late.start();
  leader = &late;
  run_for(up_to(5s));
  bucket.is_down = false;
  run_for(2min);
  run_half_uploaded_catch_up(late);
}

// Only the late member reaches the bucket, which takes just its first object. The others restart.
void World::run_half_uploaded_catch_up(Host& late) {
  late.kill();
  for (const auto& host : hosts) host->is_firewalled = host.get() != &late;
  run_for(2min);
  late.start();
  const Index before = bucket.newest_index(history());
  for (const Time end = scheduler.now() + 1min; bucket.newest_index(history()) == before;) {
    claim(scheduler.now() < end, "a late member does not stand in");
    scheduler.run_next();
  }
  bucket.is_full = true;
  for (const auto& host : hosts) {
    host->is_firewalled = false;
    restart(*host);
  }
  run_for(20s);
}

// The only member that reaches the bucket has caught up by a snapshot. The others reach it later,
// perhaps after a restart.
void World::run_skipped_gap() {
  run_for(1min);
  Host& late = any_host();
  calm_since_ = Time::max();
  for (const auto& host : hosts) host->is_firewalled = true;
  run_for(10s + up_to(1min));
  late.empty_spool();
  late.is_firewalled = false;
  await(3min, "the changes do not resume after a gap", [&] { return !gaps.empty(); });
  run_for(up_to(1min));
  is_writing_ = rng.chance(1, 2);
  run_for(up_to(3min));
  for (const auto& host : hosts) {
    if (rng.chance(1, 2)) host->kill(), host->start();
    host->is_firewalled = false;
    run_for(up_to(5s));
  }
  await_catch_up();
  const Index reached = backup::spans_of(bucket.list(history(), {})).front().last.index;
  claim(reached >= last_change_up_to(last_index()), "a gap stays in the bucket");
  run_for(30s);
}

// No member knows the writer of the first snapshot any more when a lifecycle rule archives it.
void World::run_replaced_members() {
  run_for(1min);
  calm_since_ = Time::max();
  for (const auto& host : hosts) {
    host->kill(), host->wipe(), host->start();
    run_for(1min);
  }
  lose_objects();
  run_for(2min);
  await_catch_up();
}

// A member uploads its spool after a restart that no peer learns of, and then loses its disk.
void World::run_restart_in_partition() {
  run_for(1min);
  Host& lone = any_host();
  calm_since_ = Time::max();
  bucket.is_down = true;
  run_for(10s + up_to(20s));
  lone.is_partitioned = true;
  for (std::uint64_t count = 1 + rng.below(3); count > 0; --count) {
    lone.kill(), lone.start();
    run_for(up_to(3s));
  }
  for (const auto& host : hosts) host->is_firewalled = host.get() != &lone;
  bucket.is_down = false;
  await(1min, "a partitioned member does not upload its spool",
        [&] { return bucket.newest_index(history()) >= last_change_up_to(lone.applied()); });
  lone.kill(), lone.wipe();
  heal();
  run_for(2min);
  await_catch_up();
  claim(bucket.history_count() == 1, "a restart in a partition has split the history");
}

// All machines go back to a snapshot of their disks and their memory. Unless their clocks are set
// afterwards, only the next listing reveals that.
void World::run_revert() {
  run_for(30s + up_to(1min));
  while (!std::ranges::all_of(hosts, &Host::is_idle)) scheduler.run_next();
  const Time taken = scheduler.now();
  const std::vector<Entry> entries = entries_;
  const std::string name = history();
  const Index uploaded = bucket.newest_index(name);
  std::vector<Host::Image> images;
  images.reserve(hosts.size());
  for (const auto& host : hosts) images.push_back(host->image());
  run_for(10s + up_to(rng.chance(1, 2) ? 10s : 3min));

  trace("revert");
  const Time ago = scheduler.now() - taken;
  const bool are_clocks_set = rng.chance(1, 2);
  const bool has_future = bucket.newest_index(name) > uploaded;
  const std::size_t object_count = bucket.objects(name).size();
  entries_ = entries;
  abandoned_history_ = name;
  may_split_ = true;
  for (std::size_t at = 0; at < hosts.size(); ++at) {
    hosts[at]->revert(images[at], ago);
    if (!are_clocks_set) hosts[at]->clock_offset -= ago + 1us;
  }
  if (!are_clocks_set) skew_max_ += ago;
  run_for(60s);
  if (has_future && (policy.is_continuous || are_clocks_set)) {
    claim(history() != name, "a reverted cluster goes on in its history");
    claim(!are_clocks_set || bucket.objects(name).size() == object_count,
          "a reverted cluster has written to its history after a jump of the clock");
  }
  await_catch_up();
}

}  // namespace quorate::sim::uploads
