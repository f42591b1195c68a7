#include <algorithm>
#include <utility>

#include "tests/sim/mistakes/world.h"

namespace quorate::sim::mistakes {

using namespace std::chrono_literals;

namespace {

constexpr int kTeams = 2;
constexpr int kMendingsMax = 8;
// Long enough for the silence of a member elsewhere, and for a few probes after it.
constexpr auto kCalm = 100s;

}  // namespace

std::string token_of(int team) {
  return team == 0 ? "blue" : "green";
}

World::World(std::uint64_t seed, bool traces, Counts& counts)
    : rng_{seed}, traces_{traces}, counts_{counts} {
  layout_ = static_cast<Layout>(rng_.below(4));
  has_login_ = layout_ == Layout::older && rng_.chance(1, 2);
  for (int team = 0; team < kTeams; ++team) add_team(team);
}

void World::add_team(int team) {
  const Layout layout = team == 0 ? layout_ : Layout::voters;
  std::uint64_t voters = layout == Layout::sole_voter ? 1 : 3;
  std::uint64_t replicas = 0;
  if (team == 0) {
    const bool is_large = layout == Layout::voters || layout == Layout::grown;
    if (is_large) voters += rng_.below(3);
    replicas = is_large ? rng_.below(2) : 1 + rng_.below(2);
  }
  const bool has_join =
      layout == Layout::voters || (layout == Layout::sole_voter && rng_.chance(1, 2));
  // The last machine does not exist until it is made as a clone or a twin.
  for (std::uint64_t i = 0; i <= voters + replicas; ++i) {
    const std::string name = "m" + std::to_string(i);
    const bool is_replica = i >= voters && i < voters + replicas;
    hosts_.push_back(
        {.team = team,
         .name = name,
         .url = Url::parse("http://" + name + "." + token_of(team) + ":2380").value(),
         .exists = i < voters + replicas,
         .release = layout == Layout::older && i < voters ? Release::etcd : Release::current,
         .has_join = has_join || i >= voters || (layout == Layout::grown && i > 0),
         .is_in_join = !is_replica,
         .expected = is_replica ? 0 : std::min<std::size_t>(voters, 3),
         .is_read_replica = is_replica});
  }
}

void World::run() {
  if (layout_ == Layout::older || rng_.chance(3, 4)) pass(20s);
  for (auto rounds = rng_.between(1, 4); rounds > 0; --rounds) {
    for (auto mistakes = rng_.between(1, 3); mistakes > 0; --mistakes) {
      make_mistake();
      pass(std::chrono::seconds{rng_.chance(1, 3) ? 0 : rng_.below(25)});
    }
    mend_network();
    settle();
  }
  stale_.clear();
  for (int round = 0; !is_well(0) || !is_well(1); ++round) {
    insist(round < kMendingsMax, "the advice of the machines does not lead to one cluster");
    for (int team = mend_flags() ? 1 : 0; team < kTeams; ++team) mend(team);
    settle();
  }
}

void World::settle() {
  for (auto time = 0s, well = 0s; time < kCalm && well < 15s; time += 5s) {
    pass(5s);
    well = is_well(0) && is_well(1) ? well + 5s : 0s;
  }
  check_calm();
}

void World::pass(std::chrono::seconds time) {
  for (const Instant until = clock_.now() + time; clock_.now() < until;) {
    clock_.advance(250ms);
    for (std::size_t turns = 2 * hosts_.size(); turns > 0; --turns) {
      advance(hosts_[rng_.below(hosts_.size())]);
    }
    run_raft();
    for (int team = 0; team < kTeams; ++team) {
      const auto leads = [&](const Host& each) {
        return each.team == team && has_started(each) && each.process->leads_since;
      };
      if (std::ranges::count_if(hosts_, leads) > 1) rival_worked_at_[team] = clock_.now();
    }
  }
}

Host& World::any_host(int team) {
  for (;;) {
    Host& host = hosts_[rng_.below(hosts_.size())];
    if (host.team == team && host.exists) return host;
  }
}

void World::stop(Host& host, std::chrono::seconds pause, const std::string& what) {
  trace(host, "operator: " + what);
  ++counts_[what];
  host.process.reset();
  host.said.clear();
  // A follower notices that the leader of an older release has changed only by its silence.
  host.boots_at = clock_.now() + (host.release == Release::current ? pause : pause + 2s);
}

void World::make_mistake() {
  Host& host = any_host(0);
  // A StatefulSet does the same to several machines.
  std::vector<Host*> some{&host};
  for (Host& each : hosts_) {
    if (each.team == 0 && each.exists && &each != &host && rng_.chance(2, 3)) some.push_back(&each);
  }
  if (rng_.chance(1, 2)) some.resize(1);
  switch (rng_.below(21)) {
    case 0:
    case 1:
      for (Host* each : some) {
        stop(*each, std::chrono::seconds{rng_.below(10)}, "wipes");
        each->earlier = std::exchange(each->disk, {});
      }
      return;
    case 2:
      for (Host* each : some) stop(*each, std::chrono::seconds{rng_.below(45)}, "reboots");
      return;
    case 3:
      for (Host* each : some) restore(*each);
      return;
    case 4:
    case 5:
      for (Host* each : some) {
        if (each->disk.data) force(*each, "forces");
      }
      return;
    case 6:
      return clone(host);
    case 7:
      if (!host.earlier.data) return void(host.earlier = host.disk);
      stop(host, 0s, "rolls back");
      host.disk = host.earlier;
      return;
    case 8:
      ++counts_["stale names"];
      stale_.insert_or_assign(0, any_host(1).url);
      // A cluster without a name takes any machine.
      if (layout_ != Layout::older && rng_.chance(1, 2)) stale_.insert_or_assign(1, host.url);
      return;
    case 9:
      if (swapped_ || layout_ == Layout::older) return;
      swapped_ = {&host, &any_host(1)};
      has_green_suffered_ = has_green_suffered_ || !is_well(1);
      std::swap(host.url, swapped_->second->url);
      for (Host* each : {swapped_->first, swapped_->second}) stop(*each, 0s, "swaps addresses");
      network_healthy_since_ = Instant::max();
      return;
    case 10:
      stop(host, 150s, "loses a machine for long");
      return;
    case 11:
      return add_absent_learner();
    case 12:
    case 13:
      return take_over();
    case 14:
    case 15:
    case 16:
      return roll_back_voters();
    case 17:
      for (Host* each : some) upgrade(*each);
      return;
    case 18:
    case 19:
      return repair(rng_.chance(1, 2) ? host : hosts_[0]);
    default:
      ++counts_["partitions"];
      for (Host* each : some) {
        trace(*each, "is cut off");
        each->side = 1;
      }
      network_healthy_since_ = Instant::max();
  }
}

// --auto-repair gives a corrupt member a new id, whatever its flags. It needs a majority without
// it.
void World::repair(Host& host) {
  if (!is_well(0) || host.release != Release::current || spare_voters(*leaders(0)[0]) < 1) return;
  stop(host, 0s, "repairs");
  host.disk = {.set_aside = std::move(host.disk.data)};
  if (rng_.chance(1, 2)) return;
  pass(std::chrono::seconds{rng_.between(5, 25)});
  // Behind a partition, another empty machine may join the cluster that this one bootstraps.
  const bool is_cut_off = rng_.chance(1, 2);
  for (Host* each : {&host, is_cut_off ? &any_host(0) : &host}) {
    stop(*each, 0s, "wipes after a repair");
    each->disk = {};
    if (!is_cut_off) return;
    trace(*each, "is cut off");
    each->side = 1;
    network_healthy_since_ = Instant::max();
  }
}

// The machine also gets --join.
void World::upgrade(Host& host) {
  if (host.release == Release::current && host.has_join) return;
  stop(host, 0s, host.release == Release::current ? "adds --join" : "upgrades");
  host.release = Release::current;
  host.has_join = true;
}

// The flag stays in place.
void World::force(Host& host, const std::string& what) {
  upgrade(host);
  stop(host, 0s, what);
  host.is_forced = true;
  if (std::exchange(host.is_read_replica, false) && rng_.chance(1, 2)) host.is_in_join = true;
}

// The first site may be down, be cut off, or be working.
void World::take_over() {
  const auto standby = std::ranges::find_if(
      hosts_, [](const Host& each) { return each.is_read_replica && each.disk.data; });
  if (standby == hosts_.end()) return;
  const std::uint64_t fate = rng_.below(3);
  for (Host& each : hosts_) {
    if (each.team != 0 || !each.exists || each.is_read_replica || fate == 0) continue;
    if (fate == 1) {
      stop(each, std::chrono::seconds{rng_.between(10, 60)}, "loses the first site");
    } else {
      trace(each, "is cut off");
      each.side = 1;
      network_healthy_since_ = Instant::max();
    }
  }
  pass(std::chrono::seconds{rng_.below(4)});
  if (standby->disk.data) force(*standby, "forces a standby");
}

// Most voters go back to snapshots of their disks, and may then reach their old terms again.
void World::roll_back_voters() {
  std::vector<Host*> voters;
  std::vector<Host*> left;
  for (Host& each : hosts_) {
    if (each.team != 0 || !each.exists) continue;
    (each.is_read_replica ? left : voters).push_back(&each);
  }
  if (voters.size() > 2 && rng_.chance(1, 3)) {
    left.push_back(voters.back());
    voters.pop_back();
  }
  const auto reboot = [&](std::uint64_t times) {
    for (; times > 0; --times) {
      for (Host* each : voters) stop(*each, 0s, "reboots");
      pass(std::chrono::seconds{rng_.between(3, 8)});
    }
  };
  for (Host* each : voters) each->earlier = each->disk;
  if (!left.empty() && rng_.chance(1, 5)) {
    stop(*left[0], 0s, "wipes");  // it joins again, with an id that the snapshots lack
    left[0]->disk = {};
    pass(10s);
  }
  reboot(rng_.below(3));
  const bool is_cut_off = rng_.chance(1, 2);
  for (Host* each : is_cut_off ? left : std::vector<Host*>{}) {
    trace(*each, "is cut off");
    each->side = 2;
    network_healthy_since_ = Instant::max();
  }
  for (Host* each : voters) {
    stop(*each, 0s, "rolls back");
    each->disk = each->earlier;
  }
  pass(std::chrono::seconds{rng_.between(3, 15)});
  reboot(rng_.below(3));
}

// `snapshot restore` without flags always makes the same ids.
void World::restore(Host& host) {
  if (host.is_read_replica) return;
  upgrade(host);
  stop(host, std::chrono::seconds{rng_.below(2)}, "restores");
  host.is_forced = false;
  const MemberId id{1};
  host.earlier = std::exchange(host.disk, {});
  host.disk.data = Data{.cluster = ClusterId{rng_.chance(1, 2) ? 1 : rng_.next()},
                        .member = id,
                        .cluster_name = token_of(host.team),
                        .kind = bootstrap::Self::Data::restored,
                        .members = {{id, "default", {"http://localhost:2380"}, {}}},
                        .term = Term{1},
                        .origin = rng_.next()};
  append(*host.disk.data);
}

// Either a copy of the disk under another name, or an empty machine of the same name.
void World::clone(const Host& original) {
  Host& copy = *std::ranges::find_if(hosts_.rbegin(), hosts_.rend(),
                                     [](const Host& each) { return each.team == 0; });
  if (copy.exists) return;
  const bool is_twin = rng_.chance(1, 2);
  stop(copy, 0s, is_twin ? "adds a twin" : "clones");
  copy.exists = true;
  if (is_twin) {
    copy.name = original.name;
  } else if (original.disk.data) {
    copy.disk.data = original.disk.data;
  }
}

// `member add --learner` for a machine that never starts. The learner takes the only place.
void World::add_absent_learner() {
  for (Host* leader : leaders(0)) {
    Data& data = *leader->disk.data;
    if (std::ranges::any_of(data.members, &membership::Member::is_learner)) continue;
    trace(*leader, "operator: adds an absent learner");
    ++counts_["absent learners"];
    data.members.push_back({.id = MemberId{rng_.next()},
                            .name = {},
                            .peer_urls = {"http://absent:2380"},
                            .client_urls = {},
                            .is_learner = true});
    append(data);
  }
}

void World::mend_network() {
  if (swapped_) {
    std::swap(swapped_->first->url, swapped_->second->url);
    for (Host* each : {swapped_->first, swapped_->second}) stop(*each, 0s, "swaps back");
    swapped_.reset();
  }
  for (Host& host : hosts_) host.side = 0;
  if (network_healthy_since_ == Instant::max()) network_healthy_since_ = clock_.now();
}

// The advice needs --join, and a leader that tells who is unreachable. True if a flag has changed.
bool World::mend_flags() {
  bool has_changed = false;
  for (Host& host : hosts_) {
    if (host.team != 0 || is_well(0)) continue;
    // A standby that has not taken over gets its flag back, or it would keep other learners out.
    if (host.expected == 0 && !host.is_forced && !(host.disk.data && votes(*host.disk.data))) {
      host.is_read_replica = true;
    }
    // An empty machine without --bootstrap-expect keeps the others from bootstrapping.
    const bool is_needed = host.expected > 0 || (host.disk.data && !host.is_read_replica);
    has_changed = std::exchange(host.is_in_join, is_needed) != is_needed || has_changed;
    has_changed = has_changed || !host.has_join;
    upgrade(host);
  }
  return has_changed;
}

// Does what the logs advise.
void World::mend(int team) {
  if (is_well(team)) return;
  const std::vector<Host*> leading = leaders(team);
  bool keeps_one = !leading.empty();
  for (std::size_t i = 0, number = 0; i < hosts_.size(); ++i) {
    Host& host = hosts_[i];
    if (host.team != team) continue;
    const std::string name = "m" + std::to_string(number++);
    const bool was_forced = std::exchange(host.is_forced, false);
    const bool has_wrong_name = std::exchange(host.name, name) != name;
    if (!host.exists || (serves(host) && !was_forced && !has_wrong_name)) continue;
    const bool has_data =
        host.disk.data && find(*host.disk.data, host.disk.data->member) != nullptr;
    if (has_data && !std::exchange(keeps_one, true)) {
      stop(host, 0s, "forces a survivor");
      host.disk.data->was_forced = false;
      host.is_forced = true;
      host.is_read_replica = false;
      host.is_in_join = true;
    } else if (serves(host) || was_forced) {
      stop(host, 0s, "corrects the flags");
      if (leading.empty()) host.disk = {};
    } else {
      stop(host, 0s, "moves the data away");
      host.disk = {};
    }
  }
  for (Host* leader : leading) {
    if (!serves(*leader)) continue;
    Data& data = *leader->disk.data;
    std::ranges::find(data.members, data.member, &membership::Member::id)->peer_urls = {
        leader->url.text()};  // `member update`
    const membership::Contacts contacts = contacts_of(*leader);
    for (const auto& [id, contact] : contacts) {
      if (contact.silent > 60s) remove_member(data, id);
    }
  }
}

}  // namespace quorate::sim::mistakes
