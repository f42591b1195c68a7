#include "tests/sim/uploads/world.h"

#include <algorithm>
#include <cstdio>
#include <utility>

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
  policy.recipients = rng.chance(1, 4) ? 0 : 1;
  choose_retention();
  encodes_notes_ = rng.chance(1, 8);
  spool_entries_max = rng.chance(1, 3) ? 60 : 100'000;
  disk_time_max = rng.chance(1, 4) ? 900ms : 20ms;
  request_time_max = rng.chance(1, 4) ? 1500ms : 200ms;
  skew_max_ = rng.chance(1, 4) ? 10min : 0min;
  for (std::uint64_t id = rng.chance(1, 4) ? 1 : 3; id > 0; --id) {
    hosts.push_back(std::make_unique<Host>(*this, MemberId{id}));
    hosts.back()->clock_offset = up_to(skew_max_);
  }
  entries_.assign(2, {{}, Revision{1}});
}

void World::choose_retention() {
  policy.retention = {1 + rng.below(rng.chance(1, 2) ? 3 : 9),
                      rng.chance(1, 2) ? 10s + up_to(2min) : 0s};
}

backup::Note World::transmit(const backup::Note& note) const {
  return encodes_notes_ ? backup::parse_note(backup::encode_note(note)).value() : note;
}

Time World::up_to(Time longest) {
  return Time{rng.between(0, longest.count())};
}

bool World::is_change(Index index) const {
  return entry(index).revision != entry(index.prev()).revision;
}

void World::trace(const std::string& line) const {
  if (!traces_) return;
  fmt::print("{:9.3f} index={} {}\n", std::chrono::duration<double>(scheduler.now()).count(),
             last_index().value(), line);
}

Log World::log_of(MemberId member) {
  const auto take = [this, member](std::string_view text) {
    trace(fmt::format("m{} {}", member.value(), text));
    if (text.starts_with("backups were")) ++counts_.losses;
    if (text.starts_with("the archive has a gap")) ++counts_.gaps;
  };
  return {std::make_shared<LogLines>(take), LogLevel::info};
}

void World::commit(bool is_change) {
  const Entry last = entries_.back();
  entries_.push_back({scheduler.now(), is_change ? last.revision.next() : last.revision,
                      is_change ? rng.next() : last.content, leader->wall()});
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
    commit(false);
  } else if (leader != nullptr && is_writing_ && rng.chance(1, 2)) {
    commit(rng.chance(4, 5));
  }
  for (Host* host : current) host->apply_up_to(leader != nullptr ? last_index() : host->applied());
  for (const auto& host : hosts) {
    if (host->applied() < last_index()) host->lagged_at = now;
  }
  if (std::ranges::all_of(hosts, &Host::is_connected)) all_connected_at_ = now;
  if (now - all_connected_at_ > 25s && policy.recipients > 1) may_split_ = true;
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

void World::await_catch_up() {
  is_writing_ = false;
  await(25min, "a healthy bucket does not catch up", [&] { return has_caught_up(); });
}

// The container gets another address.
void World::restart(Host& host) {
  host.stop();
  await(6s, "a clean stop takes too long", [&] { return !host.runs(); });
  ++host.address;
  host.start();
}

void World::lose_objects() {
  trace("objects are lost");
  rng.chance(1, 3) ? bucket.archive_objects(rng) : bucket.lose_objects(rng);
  lost_index_ = last_index();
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
      {"stop", [&] { host.stop(); }},
      {"clean restart", [&] { restart(host); }},
      {"new recipients",
       [&] {
         if (policy.recipients != 0) ++policy.recipients, restart(host);
       }},
      {"new retention", [&] { choose_retention(), restart(host); }},
      {"set the clock", [&] { host.clock_offset = up_to(skew_max_); }},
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
      {"lose objects", [&] { lose_objects(); }},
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
  has_one_key_since_ = Time::max();
  for (int count = 0; count < 18; ++count) {
    rng.chance(1, 3) ? heal() : inject_fault();
    run_for(up_to(rng.chance(1, 6) ? 90s : 15s));
  }
  heal();
  for (const auto& host : hosts) {
    if (host->state().policy.recipients != policy.recipients) restart(*host);
  }
  is_writing_ = true;
  run_for(40s);  // until the last request has timed out
  calm_since_ = scheduler.now();
  has_one_key_since_ = calm_since_ + 1min;
  if (rng.chance(1, 2)) lose_objects();
  run_for(90s);
  await_catch_up();
}

void World::run() {
  enum class Needs : std::uint8_t { nothing, changes, changes_and_peers };
  struct Scenario {
    std::uint64_t weight;  // of 60; the rest have random faults
    Needs needs;
    void (World::*run)();
  };
  const Scenario scenarios[] = {
      {1, Needs::nothing, &World::run_idle_hours},
      {1, Needs::nothing, &World::run_slow_listings},
      {1, Needs::nothing, &World::run_full_store},
      {4, Needs::nothing, &World::run_revert},
      {4, Needs::changes, &World::run_planned_move},
      {4, Needs::changes_and_peers, &World::run_firewalled_uploader},
      {4, Needs::changes_and_peers, &World::run_key_rotation},
      {2, Needs::changes_and_peers, &World::run_late_member},
      {2, Needs::changes_and_peers, &World::run_skipped_gap},
      {2, Needs::changes_and_peers, &World::run_replaced_members},
      {2, Needs::changes_and_peers, &World::run_restart_in_partition},
  };
  auto story = &World::run_faults;
  std::uint64_t drawn = rng.below(60);
  for (const Scenario& each : scenarios) {
    if (std::exchange(drawn, drawn - each.weight) >= each.weight) continue;
    story = each.run;
    if (story == &World::run_full_store) policy.is_continuous = false, policy.interval = 4min;
    if (each.needs == Needs::nothing) break;
    policy.is_continuous = true;
    policy.recipients = 1;
    disk_time_max = request_time_max = 200ms;
    spool_entries_max = 100'000;
    while (each.needs == Needs::changes_and_peers && hosts.size() < 3) {
      hosts.push_back(std::make_unique<Host>(*this, MemberId{hosts.size() + 1}));
    }
    break;
  }
  trace(fmt::format("{} members, continuous={}", hosts.size(), policy.is_continuous));
  for (const auto& host : hosts) host->start();
  replicate();
  (this->*story)();
  counts_.histories += bucket.history_count() - 1;
  counts_.requests += bucket.request_count;
}

}  // namespace quorate::sim::uploads
