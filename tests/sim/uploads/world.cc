#include "tests/sim/uploads/world.h"

#include <algorithm>
#include <cstdio>

#include <fmt/format.h>

#include "tests/sim/failure.h"

namespace quorate::sim::uploads {

using namespace std::chrono_literals;

namespace {

class LogLines final : public LogSink {
 public:
  explicit LogLines(std::function<void(std::string_view)> take) : take_{std::move(take)} {}
  void write(LogLevel /*level*/, const LogMessage& message, LogFields /*fields*/) override {
    take_(message.text);
  }

 private:
  std::function<void(std::string_view)> take_;
};

}  // namespace

World::World(std::uint64_t seed, bool traces, Counts& counts)
    : rng{seed}, traces_{traces}, counts_{counts} {
  policy.place = "the bucket";
  policy.is_continuous = rng.chance(4, 5);
  policy.interval = 20s + up_to(rng.chance(1, 2) ? 100s : 10min);
  if (policy.is_continuous && rng.chance(1, 2)) policy.interval = 24h;
  policy.retention = {1 + rng.below(3), rng.chance(1, 4) ? 1min : 0min};
  spool_entries_max = rng.chance(1, 3) ? 60 : 100'000;
  disk_time_max = rng.chance(1, 4) ? 900ms : 20ms;
  request_time_max = rng.chance(1, 4) ? 1500ms : 200ms;
  skew_max_ = rng.chance(1, 4) ? 10min : 0min;
  for (std::uint64_t id = rng.chance(1, 4) ? 1 : 3; id > 0; --id) {
    hosts.push_back(std::make_unique<Host>(*this, MemberId{id}));
    hosts.back()->clock.set_off(up_to(skew_max_));
  }
  entries_.push_back({{}, Revision{1}});
}

Time World::up_to(Time longest) {
  return Time{rng.between(0, longest.count())};
}

Revision World::revision_at(Index index) const {
  return index == Index{} ? Revision{1} : entries_[index.value() - 1].revision;
}

bool World::is_change(Index index) const {
  return revision_at(index) != revision_at(index.prev());
}

void World::trace(const std::string& line) const {
  if (!traces_) return;
  fmt::print("{:9.3f} index={} {}\n", std::chrono::duration<double>(scheduler.now()).count(),
             entries_.size(), line);
}

Log World::log_of(MemberId member) {
  const auto take = [this, member](std::string_view text) {
    trace(fmt::format("m{} {}", member.value(), text));
    if (text.starts_with("backups were deleted")) ++counts_.losses;
    if (text.starts_with("the archive has a gap")) ++counts_.gaps;
  };
  return {std::make_shared<LogLines>(take), LogLevel::info};
}

void World::replicate() {
  std::vector<Host*> current;
  for (const auto& host : hosts) {
    if (host->is_connected() && !host->is_lagging) current.push_back(host.get());
  }
  const Host* const before = leader;
  if (2 * current.size() <= hosts.size()) {
    leader = nullptr;
  } else if (std::ranges::count(current, leader) == 0) {
    leader = current[rng.below(current.size())];
  }
  const Time now = scheduler.now();
  if (leader != nullptr && leader != before) {
    trace(fmt::format("m{} leads", leader->id().value()));
    entries_.push_back({now, entries_.back().revision});
  } else if (leader != nullptr && is_writing_ && rng.chance(1, 2)) {
    const Revision last = entries_.back().revision;
    entries_.push_back({now, rng.chance(4, 5) ? last.next() : last});
  }
  for (Host* host : current) host->apply_up_to(leader != nullptr ? last_index() : host->applied());
  for (const auto& host : hosts) {
    if (host->applied() < last_index()) host->lagged_at = now;
  }
  if (std::ranges::all_of(hosts, &Host::is_connected)) all_connected_at_ = now;
  if (now - all_connected_at_ > 25s) may_split_ = true;
  if (!is_writing_) calm_since_ = now;
  if (rng.chance(1, 8)) check_age(any_host());
  check_histories();
  scheduler.after(250ms, [this] { replicate(); });
}

void World::run_for(Time duration) {
  for (const Time end = scheduler.now() + duration; scheduler.now() < end;) scheduler.run_next();
}

void World::await(Time longest, const char* what, const std::function<bool()>& holds) {
  for (const Time end = scheduler.now() + longest; !holds(); run_for(1s)) {
    claim(scheduler.now() < end, what);
  }
}

// One after the other, with writes in between. The first to stop is often the first to start.
void World::restart_all() {
  for (const auto& host : hosts) {
    rng.chance(1, 2) ? host->stop() : host->kill();
    run_for(up_to(10s));
  }
  for (const auto& host : hosts) {
    host->start();
    run_for(up_to(10s));
  }
}

void World::inject_fault() {
  Host& host = rng.chance(1, 2) && leader != nullptr ? *leader : any_host();
  const bool has_majority_left = std::ranges::all_of(hosts, [&](const auto& each) {
    return each->is_connected() && each->applied() == last_index();
  });
  const std::pair<const char*, std::function<void()>> faults[] = {
      {"kill", [&] { host.kill(); }},
      {"restart", [&] { host.kill(), host.start(); }},
      {"wipe",
       [&] {
         if (hosts.size() > 1 && has_majority_left) host.kill(), host.wipe(), host.start();
       }},
      {"restart all", [&] { restart_all(); }},
      {"partition", [&] { host.is_partitioned = hosts.size() > 1; }},
      {"lag", [&] { host.is_lagging = hosts.size() > 1; }},
      {"firewall", [&] { host.is_firewalled = true; }},
      {"empty the spool", [&] { host.empty_spool(); }},
      {"empty all spools", [&] { std::ranges::for_each(hosts, &Host::empty_spool); }},
      {"bucket down", [&] { bucket.is_down = true; }},
      {"bucket full", [&] { bucket.is_full = true; }},
      {"listings lag", [&] { bucket.listing_lag = up_to(30s); }},
      {"lose messages", [&] { is_lossy_ = true; }},
      {"lose objects", [&] { bucket.lose_objects(rng); }},
      {"toggle writes", [&] { is_writing_ = !is_writing_; }},
  };
  const auto& [name, inject] = faults[rng.below(std::size(faults))];
  trace(fmt::format("fault: {} (m{})", name, host.id().value()));
  calm_since_ = Time::max();
  inject();
}

void World::heal() {
  trace("heal");
  bucket.is_down = bucket.is_full = is_lossy_ = false;
  bucket.listing_lag = {};
  for (const auto& host : hosts) {
    host->is_partitioned = host->is_lagging = host->is_firewalled = false;
    host->start();
  }
}

void World::run_faults() {
  for (int count = 0; count < 16; ++count) {
    rng.chance(1, 3) ? heal() : inject_fault();
    run_for(up_to(rng.chance(1, 6) ? 90s : 15s));
  }
  heal();
  is_writing_ = true;
  run_for(40s);  // until the last request has timed out
  calm_since_ = scheduler.now();
  if (rng.chance(1, 2)) bucket.lose_objects(rng);
  run_for(90s);
  is_writing_ = false;
  await(15min, "a healthy bucket does not catch up", [&] { return has_caught_up(); });
}

void World::run_firewalled_uploader() {
  run_for(20s + up_to(1min));
  trace("the leader's requests time out");
  leader->is_firewalled = true;
  calm_since_ = Time::max();
  const std::string history = leader->reconciler()->state().progress.history;
  for (int count = 0; count < 400; ++count) {
    run_for(250ms);
    claim(bucket.newest_index(history) >= last_change_before(scheduler.now() - 10s),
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
  const std::string history = hosts[0]->reconciler()->state().progress.history;
  await(15min, "slow listings stop the uploads",
        [&] { return bucket.newest_index(history) >= before; });
}

void World::run_idle_hours() {
  may_crash = false;
  run_for(1min);
  is_writing_ = false;
  await(15min, "a quiet cluster gets no snapshot", [&] { return has_caught_up(); });
  run_for(12min);
  const std::uint64_t before = bucket.request_count;
  for (int count = 0; count < 130; ++count) {
    run_for(1min);
    claim(has_caught_up(), "an idle cluster's age is not zero");
  }
  // Two listings, and at most one call of retention after each.
  claim(bucket.request_count - before <= 4, "an idle cluster makes too many requests");
}

void World::run() {
  const std::uint64_t scenario = rng.below(40);
  const bool is_firewall_run = scenario >= 36 && hosts.size() > 1 && policy.is_continuous;
  if (is_firewall_run) disk_time_max = request_time_max = 200ms;
  trace(fmt::format("{} members, continuous={}", hosts.size(), policy.is_continuous));
  for (const auto& host : hosts) host->start();
  replicate();
  if (scenario == 0) {
    run_idle_hours();
  } else if (scenario == 1) {
    run_slow_listings();
  } else if (is_firewall_run) {
    run_firewalled_uploader();
  } else {
    run_faults();
  }
  counts_.histories += bucket.history_count() - 1;
}

}  // namespace quorate::sim::uploads
