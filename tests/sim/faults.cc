// The faults of a run and their frequency. Each seed chooses its own mix.
#include <algorithm>
#include <array>

#include "server/raft/configuration.h"
#include "server/raft/describe.h"
#include "tests/sim/simulation.h"

namespace quorate::sim {

void Simulation::choose_character() {
  Rng rng = world_.rng.fork();
  constexpr std::array<std::uint64_t, 5> kSizes{1, 3, 3, 5, 5};
  const std::uint64_t size = kSizes[rng.below(kSizes.size())];
  if (options_.members == 0) options_.members = size;

  if (rng.chance(2, 3)) weather_.lost = static_cast<std::uint32_t>(rng.below(150));
  if (rng.chance(1, 2)) weather_.doubled = static_cast<std::uint32_t>(rng.below(100));
  if (rng.chance(1, 2)) weather_.late = static_cast<std::uint32_t>(rng.below(100));
  if (rng.chance(1, 2)) weather_.delay_max = millis(rng.between(5, 60));

  is_mixed_ = rng.chance(1, 4);
  fault_interval_ = millis(rng.between(100, 3'000));
  client_interval_ = millis(rng.between(5, 150));
  client_burst_max_ = rng.chance(1, 3) ? 20 : 3;

  add_fault(6, [this] { crash(random_member(), millis(world_.rng.between(0, 5'000))); });
  add_fault(1, [this] {
    for (const auto& [id, place] : places_) crash(id, millis(world_.rng.between(0, 2'000)));
  });
  add_fault(4, [this] { forge_evidence(); });
  add_fault(4, [this] { pause_one(); });
  add_fault(5, [this] { partition(); });
  add_fault(4, [this] { cut_one_way(); });
  add_fault(6, [this] { end_partition(); });
  add_fault(3, [this] { slow_disk(); });
  add_fault(3, [this] { retire_removed(); });
  choose(rng);
  // Leave out some kinds of fault altogether, so that the others come in long sequences.
  std::erase_if(faults_, [&](const Fault&) { return rng.chance(1, 4); });
  add_fault(1, [this] { end_partition(); });
}

void Simulation::add_fault(std::uint32_t weight, std::function<void()> happen) {
  faults_.push_back({weight, std::move(happen)});
}

void Simulation::inject_fault() {
  after(Time{world_.rng.between(0, 2 * fault_interval_.count())}, [this] {
    if (is_healing_) return;
    std::uint64_t total = 0;
    for (const Fault& fault : faults_) total += fault.weight;
    std::uint64_t drawn = world_.rng.below(total);
    for (const Fault& fault : faults_) {
      if (drawn < fault.weight) {
        fault.happen();
        break;
      }
      drawn -= fault.weight;
    }
    inject_fault();
  });
}

void Simulation::crash(MemberId id, Time down_for) {
  Place& place = places_.at(id);
  if (!place.member->is_up()) return;
  place.member->crash();
  count("crashes");
  after(down_for, [this, id] { start(id); });
  if (world_.rng.chance(1, 3)) return;  // the whole machine has stopped, and refuses nothing
  const Time delay_max = millis(world_.rng.chance(3, 4) ? 10 : 2'000);
  for (const auto& [other, ignored] : places_) report_gone(id, other, delay_max);
}

void Simulation::report_gone(MemberId gone, MemberId to, Time delay_max) {
  if (to == gone) return;
  after(Time{world_.rng.between(0, delay_max.count())}, [this, gone, to] {
    deliver(to, [this, gone](Member& member) {
      world_.trace.note(member.id(), "finds " + raft::to_text(gone) + " gone");
      member.hear_gone(gone);
    });
  });
}

// Models a firewall that resets and refuses the connections to a member that lives.
void Simulation::forge_evidence() {
  const Member* leads = leader();
  const MemberId accused =
      leads != nullptr && world_.rng.chance(3, 4) ? leads->id() : random_member();
  const bool cuts = world_.rng.chance(1, 2);
  for (const auto& [id, place] : places_) {
    if (id == accused || world_.rng.chance(1, 4)) continue;
    if (cuts) {
      world_.network.cut(accused, id);
      world_.network.cut(id, accused);
    }
    report_gone(accused, id, millis(20));
  }
}

// Models a process that gets no CPU time, or a virtual machine that is migrated.
void Simulation::pause_one() {
  const MemberId id = random_member();
  const Time pause = millis(world_.rng.between(100, 4'000));
  world_.trace.note(id, "pauses");
  places_.at(id).paused_until = world_.scheduler.now() + pause;
}

void Simulation::partition() {
  world_.network.heal();
  std::map<MemberId, bool> sides;
  for (const auto& [id, place] : places_) sides[id] = world_.rng.chance(1, 2);
  for (const auto& [a, side_a] : sides) {
    world_.trace.note(a, side_a ? "is on this side" : "is on that side");
    for (const auto& [b, side_b] : sides) {
      if (side_a != side_b) world_.network.cut(a, b);
    }
  }
}

void Simulation::cut_one_way() {
  const MemberId from = random_member();
  const MemberId to = random_member();
  world_.trace.note(from, "cannot reach " + raft::to_text(to));
  world_.network.cut(from, to);
}

void Simulation::end_partition() {
  world_.trace.note({}, "links are whole");
  world_.network.heal();
}

// Makes one member's disk slow, very slow or normal.
void Simulation::slow_disk() {
  const MemberId id = random_member();
  world_.trace.note(id, "disk changes speed");
  constexpr std::array<DiskSpeed, 3> kSpeeds{DiskSpeed{millis(1), millis(800)},
                                             DiskSpeed{millis(1'000), millis(8'000)}, DiskSpeed{}};
  places_.at(id).member->set_disk_speed(kSpeeds[world_.rng.below(kSpeeds.size())]);
}

// An operator switches off members that were removed some time ago.
void Simulation::retire_removed() {
  const Member* leads = leader();
  if (leads == nullptr) return;
  const std::vector<MemberId> members = raft::all_members(leads->node()->conf_state());
  // A leader that has removed itself is still needed, until another leader has stored the change.
  if (!std::ranges::binary_search(members, leads->id()) || !raft_.keeps_conf(*leads)) return;
  for (auto& [id, place] : places_) {
    const raft::Node* node = place.member->node();
    if (node == nullptr || std::ranges::binary_search(members, id)) continue;
    // The member took part once, and knows that it was removed.
    const bool knows = node->commit_index() > Index{} &&
                       !std::ranges::binary_search(raft::all_members(node->conf_state()), id);
    if (!knows) continue;
    world_.trace.note(id, "is switched off");
    place.is_retired = true;
    place.member->crash();
  }
}

}  // namespace quorate::sim
