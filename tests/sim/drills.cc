// Drills come before the random faults. Each has one fault in a calm cluster, so it can claim how
// soon a leader is replaced, and that it is not replaced.
#include <algorithm>

#include "tests/sim/failure.h"
#include "tests/sim/simulation.h"

namespace quorate::sim {
namespace {

// The members learn of a crash within this time.
constexpr Time kEvidenceSpread = millis(20);
// A request, the request that it provokes, and a grant that waits for the disk.
constexpr Time kAgreementTime = millis(50);
// The last entries, the order to stand, and the votes: three round trips, each with a sync.
constexpr Time kTransferTime = millis(70);

}  // namespace

class Simulation::Drills {
 public:
  enum class Loss : std::uint8_t { ended, silent };

  explicit Drills(Simulation& sim) : sim_{sim}, world_{sim.world_} {}

  Member& await_calm();  // returns the leader
  void pass(Time time);
  void break_one_link();
  void pause_follower();
  void stop_leader();
  void lose_leader(Loss loss);
  void promote_learner();

 private:
  void await(const std::function<bool()>& is_so, Time most, const char* words);
  [[nodiscard]] MemberId other_than(MemberId id);

  Simulation& sim_;
  World& world_;
};

void Simulation::drill() {
  if (raft_config() == nullptr || options_.members < 3 || is_mixed_) return;
  if (world_.rng.chance(1, 2)) return;
  count("drills");
  Drills drills{*this};
  drills.await_calm();
  drills.pass(20 * kTick);  // whole members now serve
  drills.break_one_link();
  drills.pause_follower();
  drills.stop_leader();
  drills.lose_leader(Drills::Loss::ended);
  drills.lose_leader(Drills::Loss::silent);
  if (world_.rng.chance(1, 2)) drills.promote_learner();
}

void Simulation::Drills::pass(Time time) {
  bool is_over = false;
  sim_.after(time, [&is_over] { is_over = true; });
  while (!is_over) world_.scheduler.run_next();
}

void Simulation::Drills::await(const std::function<bool()>& is_so, Time most, const char* words) {
  const Time deadline = world_.scheduler.now() + most;
  while (!is_so()) {
    world_.scheduler.run_next();
    claim(world_.scheduler.now() <= deadline, words);
  }
}

// If a broken link has lost the responses to a snapshot, the follower looks settled. But the leader
// sends it nothing until the transport reports the failure.
Member& Simulation::Drills::await_calm() {
  const auto is_calm = [this] {
    const auto takes_snapshot = [](const auto& peer) {
      return peer.state == raft::ProgressState::snapshot;
    };
    return sim_.is_settled() &&
           std::ranges::none_of(sim_.leader()->node()->progress(), takes_snapshot);
  };
  await(is_calm, 600 * kTick, "a cluster without faults settles");
  return *sim_.leader();
}

MemberId Simulation::Drills::other_than(MemberId id) {
  MemberId other = id;
  while (other == id) other = sim_.random_member();
  return other;
}

// One follower's link to the leader breaks again and again, and refuses connections.
void Simulation::Drills::break_one_link() {
  Member& leads = await_calm();
  const Term term = leads.node()->term();
  const MemberId follower = other_than(leads.id());
  // Without these two, a member that is cut off for an election timeout disrupts, as in etcd.
  const std::int64_t ticks_max =
      sim_.raft_config()->pre_vote && sim_.raft_config()->check_quorum ? 30 : 5;
  for (int flap = 0; flap < 3; ++flap) {
    if (world_.rng.chance(1, 2)) sim_.ask(leads);
    world_.network.cut(leads.id(), follower);
    if (world_.rng.chance(1, 2)) world_.network.cut(follower, leads.id());
    sim_.report_gone(leads.id(), follower, kEvidenceSpread);
    pass(world_.rng.between(1, ticks_max) * kTick);
    world_.network.heal();
    pass(3 * kTick);
    for (const auto& [id, place] : sim_.places_) {
      claim(place.member->node()->term() == term, "one bad link causes no election");
    }
  }
}

// One follower stalls for longer than any election timeout.
void Simulation::Drills::pause_follower() {
  const Member& leads = await_calm();
  const Term term = leads.node()->term();
  const Time pause = world_.rng.between(20, 30) * kTick;
  sim_.places_.at(other_than(leads.id())).paused_until = world_.scheduler.now() + pause;
  pass(pause + 5 * kTick);
  for (const auto& [id, place] : sim_.places_) {
    claim(place.member->node()->term() == term, "one slow follower causes no election");
  }
}

// The leader transfers its leadership while requests are under way, and then its process ends.
void Simulation::Drills::stop_leader() {
  Member& leads = await_calm();
  const Term term = leads.node()->term();
  const MemberId heir = other_than(leads.id());
  for (const auto& [id, place] : sim_.places_) sim_.ask(*place.member);
  pass(Time{world_.rng.between(0, 5'000)});
  leads.transfer_to(heir);
  await([&] { return sim_.leader() != nullptr && sim_.leader()->id() == heir; }, kTransferTime,
        "a transfer waits for no heartbeat and no timeout");
  pass(3 * kTick);
  leads.crash();
  for (const auto& [id, place] : sim_.places_) sim_.report_gone(leads.id(), id, kEvidenceSpread);
  pass(3 * kTick);
  claim(sim_.leader() != nullptr && sim_.leader()->node()->term() == term.next(),
        "a planned stop costs one election");
  sim_.start(leads.id());
  pass(20 * kTick);
}

void Simulation::Drills::lose_leader(Loss loss) {
  Member& leads = await_calm();
  const Term term = leads.node()->term();
  sim_.ask(leads);  // the logs may differ
  pass(Time{world_.rng.between(0, 5'000)});
  std::vector<MemberId> down{leads.id()};
  if (sim_.places_.size() >= 5 && world_.rng.chance(1, 2)) down.push_back(other_than(leads.id()));
  for (const MemberId id : down) sim_.places_.at(id).member->crash();

  const auto is_in_next_term = [term](const auto& each) {
    return each.second.member->is_up() && each.second.member->node()->term() > term;
  };
  const auto has_candidate = [&] { return std::ranges::any_of(sim_.places_, is_in_next_term); };
  if (loss == Loss::silent) {
    await(has_candidate, 15 * kTick, "a silent leader costs one election timeout");
  } else {
    pass(Weather{}.delay_max);  // a stream closes only after its last message
    for (const auto& [id, place] : sim_.places_) sim_.report_gone(leads.id(), id, kEvidenceSpread);
    await(has_candidate, kEvidenceSpread + kAgreementTime + (down.size() > 1 ? 3 * kTick : Time{}),
          "a leader whose process has ended is replaced at once");
  }
  await([this] { return sim_.leader() != nullptr; }, 2 * kTick, "the vote does not split");
  claim(sim_.leader()->node()->term() == term.next(), "one round decides");
  for (const MemberId id : down) sim_.start(id);
  pass(20 * kTick);
}

// The subclass hinders the promotion, and judges the leader's decision. Clients keep the log
// moving.
void Simulation::Drills::promote_learner() {
  if (!sim_.add_learner(await_calm())) return;
  for (int tick = 0; tick < 60; ++tick) {
    if (Member* leads = sim_.leader()) sim_.ask(*leads);
    pass(kTick);
  }
}

}  // namespace quorate::sim
