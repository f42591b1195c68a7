#include "tests/sim/simulation.h"

#include <algorithm>
#include <ostream>

#include "server/raft/configuration.h"
#include "server/raft/describe.h"
#include "tests/sim/failure.h"

namespace quorate::sim {
namespace {

// How many ticks a cluster may take to recover after the faults end.
constexpr int kTicksToSettle = 600;

}  // namespace

Simulation::Simulation(const RunOptions& options)
    : options_{options}, world_{options.seed}, raft_{[this](MemberId id) -> const Member* {
        const auto place = places_.find(id);
        return place == places_.end() ? nullptr : place->second.member.get();
      }} {}

Simulation::~Simulation() = default;

RunResult Simulation::run() {
  RunResult result;
  try {
    set_up();
    run_steps();
    heal();
    demand_progress();
  } catch (const Failure& failure) {
    result.failure = failure.what();
  }
  result.trace_hash = world_.trace.hash();
  counts_["events"] = world_.trace.events();
  counts_["terms with a leader"] = raft_.leaders();
  counts_["entries committed"] = raft_.committed().value();
  result.counts = counts_;
  return result;
}

void Simulation::set_up() {
  choose_character();
  std::vector<MemberId> initial_members;
  for (std::uint64_t id = 1; id <= options_.members; ++id) initial_members.emplace_back(id);
  for (const MemberId id : initial_members) add_member(id, initial_members);
  drill();
  world_.network.set_weather(weather_);
  act_as_client();
  inject_fault();
}

void Simulation::run_steps() {
  for (std::uint64_t step = 0; step < options_.steps; ++step) {
    claim(world_.scheduler.run_next(), "there is always something to come");
  }
}

// Restarts all members except the retired ones. The network and the disks return to normal.
void Simulation::heal() {
  is_healing_ = true;
  world_.trace.note({}, "heals");
  end_partition();
  world_.network.set_weather({});
  for (auto& [id, place] : places_) {
    place.member->set_disk_speed({});
    place.paused_until = {};
    if (!place.is_retired && !place.member->is_up()) place.member->start();
  }
}

void Simulation::demand_progress() {
  const Time late = world_.scheduler.now() + kTicksToSettle / 2 * kTick;
  // The alarm NOSPACE takes 20 seconds to end, after the clients have deleted their data.
  const Time deadline =
      world_.scheduler.now() + (options_.lacks_space ? 2 : 1) * kTicksToSettle * kTick;
  while (!is_served() || !is_settled()) {
    claim(world_.scheduler.now() < deadline, "a healed cluster makes progress");
    claim(world_.scheduler.run_next(), "there is always something to come");
    Member* leads = leader();
    if (leads == nullptr && world_.scheduler.now() > late) retire_unaware();
    if (leads == nullptr || leads->applied_index() != leads->node()->last_index()) continue;
    retire_non_members(*leads);
    if (leads->node()->transferring_to() == MemberId{}) demand(*leads);
  }
}

// Switches off members that are no longer in the configuration, as an operator would. They may not
// know of their removal, and would keep starting elections.
void Simulation::retire_non_members(const Member& leads) {
  const std::vector<MemberId> members = raft::all_members(leads.node()->conf_state());
  // a removed leader must step down first
  if (!std::ranges::binary_search(members, leads.id())) return;
  for (auto& [id, place] : places_) {
    if (!std::ranges::binary_search(members, id)) retire(id);
  }
}

// Without pre-votes, a member that has missed its removal may win a lagging voter's vote in every
// term. A real one exits, because the transport of a member that knows better tells it so.
void Simulation::retire_unaware() {
  const auto lists = [](const Member& member, MemberId id) {
    return member.is_up() && raft::is_member(member.node()->conf_state(), id);
  };
  for (const auto& [id, place] : places_) {
    for (const auto& [other_id, other] : places_) {
      if (!lists(*place.member, id) || lists(*other.member, id)) continue;
      if (other.member->applied_index() > place.member->node()->commit_index()) retire(id);
    }
  }
}

// True if all members of the newest configuration follow the leader and have applied its whole log.
bool Simulation::is_settled() {
  const Member* leads = leader();
  if (leads == nullptr || leads->applied_index() != leads->node()->last_index()) return false;
  if (leads->applied_index() != raft_.committed()) return false;
  const raft::ConfState& conf = leads->node()->conf_state();
  return std::ranges::all_of(raft::all_members(conf), [&](MemberId id) {
    const auto place = places_.find(id);
    if (place == places_.end()) return false;  // its machine is still being set up
    const Member& member = *place->second.member;
    return member.is_up() && member.applied_index() == leads->applied_index() &&
           member.node()->leader() == leads->id();
  });
}

void Simulation::add_member(MemberId id, const std::vector<MemberId>& initial_members) {
  newest_member_ = std::max(newest_member_, id);
  Place& place = places_[id];
  const bool is_ticking = place.member != nullptr;
  if (is_ticking) replaced_.push_back(std::move(place.member));
  place = {make_member(id, initial_members)};
  place.member->start();
  if (!is_ticking) tick(id);
}

void Simulation::retire(MemberId id) {
  Place& place = places_.at(id);
  place.is_retired = true;
  if (place.member->is_up()) place.member->crash();
}

void Simulation::start(MemberId id) {
  Place& place = places_.at(id);
  if (!place.is_retired && !place.member->is_up()) place.member->start();
}

// Each member's clock runs at a slightly different speed.
void Simulation::tick(MemberId id) {
  after(Time{world_.rng.between(kTick.count() * 9 / 10, kTick.count() * 11 / 10)}, [this, id] {
    Place& place = places_.at(id);
    if (place.member->is_up() && !is_paused(id)) place.member->tick();
    tick(id);
  });
}

bool Simulation::send(MemberId from, MemberId to, Network::Copies copies,
                      std::function<void(Member&)> arrive) {
  return world_.network.send(from, to, copies,
                             [this, to, arrive = std::move(arrive)] { deliver(to, arrive); });
}

void Simulation::deliver(MemberId to, const std::function<void(Member&)>& arrive) {
  const auto found = places_.find(to);
  if (found == places_.end() || !found->second.member->is_up()) return;
  const Time paused_until = found->second.paused_until;
  if (paused_until > world_.scheduler.now()) {
    after(paused_until - world_.scheduler.now(), [this, to, arrive] { deliver(to, arrive); });
    return;
  }
  arrive(*found->second.member);
}

void Simulation::act_as_client() {
  after(Time{world_.rng.between(0, 2 * client_interval_.count())}, [this] {
    Member* member = any_up();
    if (member != nullptr && !is_healing_) {
      for (std::uint64_t n = 1 + world_.rng.below(client_burst_max_); n > 0; --n) ask(*member);
    }
    act_as_client();
  });
}

Member* Simulation::any_up() {
  const MemberId id = random_member();
  Member* member = places_.at(id).member.get();
  return member->is_up() && !is_paused(id) ? member : nullptr;
}

MemberId Simulation::random_member() {
  auto place = places_.begin();
  std::advance(place, static_cast<std::ptrdiff_t>(world_.rng.below(places_.size())));
  return place->first;
}

Member* Simulation::leader() {
  Member* newest = nullptr;
  for (const auto& [id, place] : places_) {
    const raft::Node* node = place.member->node();
    if (node == nullptr || node->role() != raft::Role::leader) continue;
    if (newest == nullptr || node->term() > newest->node()->term()) newest = place.member.get();
  }
  return newest;
}

void Simulation::print(std::ostream& out) const {
  world_.trace.print_tail(out);
  for (const auto& [id, place] : places_) {
    if (place.member->is_up()) {
      place.member->node()->dump(out);
    } else {
      out << raft::to_text(id) << " is down\n";
    }
  }
}

}  // namespace quorate::sim
