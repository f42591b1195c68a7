#include "tests/sim/explorer/schedule.h"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstring>
#include <ostream>
#include <utility>

#include "tests/sim/explorer/hash.h"
#include "tests/sim/failure.h"
#include "tests/unit/raft/conf_change_text.h"

namespace quorate::sim::explorer {
namespace {

using In = Input::Kind;

constexpr std::uint32_t kElectionTicks = 4;
constexpr std::uint8_t kChangesMax = 2;

// The clocks of two members agree, and the third is ahead.
Term restored_term_of(MemberId id) {
  return Term{id == MemberId{2} ? 12U : 10U};
}

// Small messages and windows make short logs meet the limits. "plain" elects as etcd 3.4 does by
// default.
raft::Config config_for(std::string_view start, MemberId id) {
  const bool has_pairs = start == "founding";
  return {.id = id,
          .election_ticks = kElectionTicks,
          .pre_vote = start != "plain",
          .has_failover = start != "plain",
          .sends_snapshot_to_empty = true,
          .append_bytes_max = has_pairs ? 90U : 1U,
          .inflight_messages_max = 2,
          .restored_term = start == "restored" ? restored_term_of(id) : Term{}};
}

Machine first_machine(std::string_view start, MemberId id) {
  const raft::Config config = config_for(start, id);
  if (id.value() == kMembers) return {config, {}, {}};
  const MemberId n1{1}, n2{2}, n3{3};
  raft::testing::DurableLog disk;
  if (start == "founding") {
    for (const MemberId member : {n1, n2, n3}) {
      const raft::Proposal add =
          raft::testing::proposal_of({raft::ConfChangeType::add_voter, member});
      disk.entries.push_back({Term{1}, disk.last_index().next(), add.type, add.data});
    }
    disk.hard_state = {Term{1}, MemberId{}, disk.last_index()};
    return {config, disk, {}};
  }
  disk.start_index = Index{1};
  disk.start_term = Term{1};
  disk.hard_state = {Term{1}, MemberId{}, Index{1}};
  if (start == "learner") return {config, disk, {Index{1}, {.voters = {n1, n2}, .learners = {n3}}}};
  return {config, disk, {Index{1}, {.voters = {n1, n2, n3}}}};
}

Task task_for(unsigned member, Number input) {
  Task task;
  task.input = input & 0xfffffff;
  task.member = member & 7;
  return task;
}

Task task_for(unsigned member, In kind, unsigned number = 0) {
  return task_for(member, Memo::number_of(kind, number));
}

bool has(unsigned members, unsigned member) {
  return (members & just(member)) != 0;
}

unsigned awake(const World& world) {
  return world.running & ~world.stopped;
}

unsigned reachable(const World& world) {
  return awake(world) & ~world.isolated;
}

bool has_delays(const World& world) {
  const auto is_held = [](Task task) { return task.is_held != 0; };
  return (world.slow_disks | world.slow_applies) != 0 || std::ranges::any_of(world.late, is_held);
}

bool has_faults(const World& world) {
  return (world.isolated | world.stopped) != 0 || has_delays(world);
}

bool is_delayed(Task task) {
  return task.member != 0 && task.is_held == 0;
}

Task take(World& world, std::size_t place) {
  const Task task = world.queue[place];
  std::copy(&world.queue[place + 1], &world.queue[world.size], &world.queue[place]);
  world.queue[--world.size] = {};
  return task;
}

}  // namespace

std::uint64_t World::fingerprint() const {
  static_assert(std::has_unique_object_representations_v<World>);
  static_assert(sizeof(World) % sizeof(std::uint64_t) == 0);
  const auto* const bytes = reinterpret_cast<const char*>(this);
  std::uint64_t hash = 0;
  for (std::size_t at = 0; at < offsetof(World, queue) + size * sizeof(Task); at += sizeof hash) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes + at, sizeof word);
    hash = mixed(hash, word);
  }
  return hash;
}

Schedule::Schedule(std::string_view start, std::ostream* trace)
    : has_failover_{config_for(start, {}).has_failover},
      first_term_{config_for(start, {}).restored_term},
      trace_{trace} {
  for (unsigned member = 1; member <= kMembers; ++member) {
    first_.machines[member] = memo_.add(first_machine(start, MemberId{member}));
    first_.history = memo_.checked(first_.history, summary(first_, member).view);
    if (member < kMembers) first_.running |= just(member);
  }
}

// ---- The default schedule

Task Schedule::next_chore(const World& world) const {
  for (unsigned member = 1; member <= kMembers; ++member) {
    const Summary& one = summary(world, member);
    if (one.has_write && !has(world.slow_disks, member)) return task_for(member, In::write);
    if (one.has_apply && !has(world.slow_applies, member)) return task_for(member, In::apply);
    if (one.has_fetch) return task_for(member, In::fetch);
  }
  return {};
}

bool Schedule::is_at_rest(const World& world) const {
  return world.size == 0 && std::ranges::none_of(world.late, is_delayed) &&
         next_chore(world).member == 0;
}

bool Schedule::advance(World& world, Focus& focus) {
  focus = {};
  if (const Task chore = next_chore(world); chore.member != 0) {
    run(world, focus, chore);
  } else if (world.size > 0) {
    const Task task = take(world, 0);
    const Envelope envelope = memo_.envelope(task.input);
    if (envelope.type == raft::MessageType::snapshot) {
      post(world, task_for(envelope.from, In::snapshot_sent, envelope.to));
    }
    run(world, focus, task);
  } else if (std::ranges::any_of(world.late, is_delayed)) {
    for (Task& task : world.late) {
      if (is_delayed(task)) post(world, std::exchange(task, {}));
    }
  } else if (!leave_rest(world, focus)) {
    return false;
  }
  if (is_at_rest(world)) focus = {world.running, 0, true};
  return true;
}

bool Schedule::leave_rest(World& world, Focus& focus) {
  const unsigned leader = stable_leader(world);
  if (leader != 0 && std::exchange(world.needs_proposal, false)) {
    run(world, focus, task_for(leader, In::propose));
  } else if (leader != 0 && !has_faults(world)) {
    return false;
  } else if (leader != 0 || (may_lack_quorum(world) && ++world.outage_ticks > 2 * kElectionTicks)) {
    heal(world);
  } else {
    tick_all(world);
  }
  return true;
}

void Schedule::tick_all(World& world) {
  Handover& handover = world.handover;
  if (handover.kind == Handover::Kind::transfer || handover.kind == Handover::Kind::removal) {
    claim(++handover.ticks < kElectionTicks, "a handover ends before an election timeout");
  }
  for (unsigned member = 1; member <= kMembers; ++member) {
    post(world, task_for(member, has(world.hesitant, member) ? In::hesitant_tick : In::tick));
  }
  world.hesitant = 0;
}

// Returns 0 if the cluster is not stable.
unsigned Schedule::stable_leader(const World& world) const {
  const unsigned quick = reachable(world) & ~(world.slow_disks | world.slow_applies);
  for (unsigned leader = 1; leader <= kMembers; ++leader) {
    const Summary& its = summary(world, leader);
    bool is_stable = has(reachable(world), leader) && its.role == raft::Role::leader &&
                     !its.is_transferring && its.commit == its.last;
    for (unsigned member = 1; is_stable && member <= kMembers; ++member) {
      if (!has(quick & (its.voters | its.learners), member)) continue;
      const Summary& one = summary(world, member);
      is_stable = one.term == its.term && one.leader == leader && one.applied == its.commit;
    }
    if (is_stable) return leader;
  }
  return 0;
}

// Unless this is true, the cluster must commit without the members that are cut off or down.
bool Schedule::may_lack_quorum(const World& world) const {
  if (!has_faults(world)) return false;
  bool knows_voters = false;
  for (unsigned member = 1; member <= kMembers; ++member) {
    const unsigned voters = summary(world, member).voters;
    if (!has(world.running, member) || voters == 0) continue;
    if (2 * std::popcount(voters & reachable(world)) <= std::popcount(voters)) return true;
    knows_voters = knows_voters || has(reachable(world), member);
  }
  return has_delays(world) || !knows_voters;
}

void Schedule::heal(World& world) {
  if (trace_ != nullptr) *trace_ << "-- the faults heal\n";
  world.isolated = world.stopped = world.slow_disks = world.slow_applies = 0;
  world.outage_ticks = 0;
  world.needs_proposal = true;
  for (Task& task : world.late) task.is_held = 0;
}

void Schedule::run(World& world, Focus& focus, Task task) {
  if (trace_ != nullptr) {
    *trace_ << 'n' << task.member << ' ' << explorer::to_text(memo_.input(task.input)) << '\n';
  }
  Number& machine = world.machines[task.member];
  const Summary before = memo_.summary(machine);
  const Memo::Step step = memo_.step(machine, task.input);
  machine = step.machine;
  const Summary& after = memo_.summary(machine);
  check_handover(world, task.member);
  claim(after.role != raft::Role::leader || after.term >= first_term_.value(),
        "a restored cluster has no leader in a term that its clients may have seen");
  if (after.view != before.view) world.history = memo_.checked(world.history, after.view);
  const unsigned size_before = world.size;
  for (Number number = step.first_result; number < step.end_result; ++number) {
    const Result result = memo_.result(number);
    if (result.message != 0) {
      post(world, task_for(memo_.envelope(result.message).to, result.message));
    } else {
      claim(result.read_index >= world.read_floors.at(result.read),
            "a read sees each entry that was committed before it began");
    }
  }
  focus.messages = static_cast<std::uint8_t>(focus.messages + world.size - size_before);
  if (after.role != before.role || after.term != before.term || after.commit != before.commit) {
    focus.is_milestone = true;
  }
  const bool is_idle_tick = task.input == Memo::number_of(In::tick) &&
                            step.first_result == step.end_result && !focus.is_milestone;
  if (!is_idle_tick) focus.members |= just(task.member);
}

void Schedule::post(World& world, Task task) {
  const Envelope envelope = memo_.envelope(task.input);
  const bool is_cut = envelope.from != 0 &&
                      (has(world.isolated, envelope.from) || has(world.isolated, envelope.to) ||
                       has(summary(world, envelope.to).removed, envelope.from));
  if (is_cut || !has(awake(world), task.member)) return report_loss(world, task, !is_cut);
  claim(world.size + 1U < world.queue.size(), "messages do not multiply");
  world.queue[world.size++] = task;
}

void Schedule::report_loss(World& world, Task task, bool is_noticed) {
  const Envelope envelope = memo_.envelope(task.input);
  if (trace_ != nullptr && envelope.from != 0) {
    *trace_ << "   lost: " << explorer::to_text(memo_.input(task.input)) << '\n';
  }
  if (envelope.type == raft::MessageType::snapshot) {
    post(world, task_for(envelope.from, In::snapshot_lost, envelope.to));
  } else if (envelope.type == raft::MessageType::append && is_noticed) {
    post(world, task_for(envelope.from, In::unreachable, envelope.to));
  }
}

// Loses the messages under way that a new fault cuts off.
void Schedule::post_again(World& world) {
  for (unsigned left = world.size; left > 0; --left) post(world, take(world, 0));
}

// ---- Handovers

Handover Schedule::handover_begun_by(const World& world, const Deviation& deviation) const {
  const unsigned leader = deviation.member;
  if (has_faults(world) || world.hesitant != 0 || !is_at_rest(world)) return {};
  if (stable_leader(world) != leader || leader == 0) return {};
  const Summary& its = summary(world, leader);
  const Input& input = memo_.input(deviation.input);
  Handover handover{.leader = deviation.member, .term = static_cast<std::uint8_t>(its.term)};
  if (input.kind == In::transfer) handover.kind = Handover::Kind::transfer;
  const int voters = has_failover_ ? std::popcount(its.voters) : 0;
  if (input.kind == In::remove && input.number == leader && voters >= 2) {
    handover.kind = Handover::Kind::removal;
  }
  if (deviation.kind == Deviation::Kind::isolate && voters >= 3) {
    handover.kind = Handover::Kind::silence;
  }
  return handover.kind == Handover::Kind::none ? Handover{} : handover;
}

// Nobody repeats a request for votes, so any deviation in the next term may cost a timeout.
bool Schedule::keeps_handover(const World& world, const Deviation& deviation) const {
  using enum Deviation::Kind;
  const Handover& handover = world.handover;
  for (unsigned member = 1; member <= kMembers; ++member) {
    if (summary(world, member).term > handover.term) return false;
  }
  if (handover.kind == Handover::Kind::silence) return deviation.kind == hesitate;
  if (deviation.kind >= lose) {
    return deviation.kind != hold &&
           memo_.envelope(world.queue[deviation.member].input).from == handover.leader;
  }
  const In kind = memo_.input(deviation.input).kind;
  const bool restarts_follower = kind == In::restart && deviation.member != handover.leader;
  return kind == In::propose || kind == In::read ||
         (restarts_follower && handover.kind == Handover::Kind::transfer);
}

// Call after a step of this member.
void Schedule::check_handover(World& world, unsigned member) const {
  const Handover& handover = world.handover;
  if (handover.kind == Handover::Kind::none || member == handover.leader) return;
  if (!has(summary(world, handover.leader).voters, member)) return;
  const raft::Role role = summary(world, member).role;
  claim(role != raft::Role::pre_candidate, "a handover needs no random election timeout");
  if (role == raft::Role::leader) world.handover = {};
}

// ---- Deviations

void Schedule::list_deviations(const World& world, Focus focus,
                               std::vector<Deviation>& list) const {
  using enum Deviation::Kind;
  list.clear();
  for (std::uint8_t member = 1; member <= kMembers; ++member) {
    if (has(focus.members & awake(world), member)) list_for_member(world, member, list);
  }
  const bool can_be_late = std::ranges::any_of(world.late, [](Task t) { return t.member == 0; });
  for (auto place = static_cast<std::uint8_t>(world.size - focus.messages); place < world.size;
       ++place) {
    const Envelope envelope = memo_.envelope(world.queue[place].input);
    if (envelope.from == 0) continue;
    list.push_back({lose, place});
    if (envelope.type == raft::MessageType::append) list.push_back({bounce, place});
    if (can_be_late) list.insert(list.end(), {{delay, place}, {hold, place}, {duplicate, place}});
  }
  if (has_faults(world)) list.push_back({Deviation::Kind::heal});
}

void Schedule::list_for_member(const World& world, std::uint8_t member,
                               std::vector<Deviation>& list) const {
  const Summary& one = summary(world, member);
  const auto fault_if = [&](bool is_possible, Deviation::Kind kind) {
    if (is_possible) list.push_back({kind, member});
  };
  const auto input_if = [&](bool is_possible, In kind, unsigned number = 0) {
    if (is_possible)
      list.push_back({Deviation::Kind::input, member, Memo::number_of(kind, number)});
  };
  const bool leads = one.role == raft::Role::leader;
  fault_if(!has(world.isolated, member), Deviation::Kind::isolate);
  fault_if(world.stopped == 0, Deviation::Kind::stop);
  fault_if(one.has_write && !has(world.slow_disks, member), Deviation::Kind::slow_disk);
  fault_if(one.has_apply && !has(world.slow_applies, member), Deviation::Kind::slow_apply);
  fault_if(!leads && !has(world.hesitant, member) && is_at_rest(world), Deviation::Kind::hesitate);
  input_if(true, In::restart);
  input_if(one.has_unflushed, In::power_cut);
  input_if(!leads && has(one.voters, member), In::timeout);
  input_if(!leads && one.leader != 0, In::gone, one.leader);
  input_if(one.leader != 0, In::propose);
  input_if(one.leader != 0 && world.reads < world.read_floors.size(), In::read, world.reads);
  input_if(one.can_compact, In::compact);
  input_if(one.can_compact, In::trim);
  for (unsigned other = 1; leads && other <= kMembers; ++other) {
    input_if(other != member && has(one.voters, other), In::transfer, other);
    if (world.changes == kChangesMax) continue;
    input_if(has(one.voters | one.learners, other), In::remove, other);
    input_if(has(one.learners, other) || !has(world.running, other), In::add, other);
  }
}

void Schedule::deviate(World& world, Focus& focus, const Deviation& deviation) {
  if (trace_ != nullptr) *trace_ << "-- deviation " << to_text(deviation) << '\n';
  const unsigned member = deviation.member;
  world.needs_proposal = true;
  if (world.handover.kind == Handover::Kind::none) {
    world.handover = handover_begun_by(world, deviation);
  } else if (!keeps_handover(world, deviation)) {
    world.handover = {};
  }
  switch (deviation.kind) {
    case Deviation::Kind::input: {
      const Input& input = memo_.input(deviation.input);
      if (input.kind == In::read) {
        world.read_floors.at(world.reads++) =
            static_cast<std::uint8_t>(memo_.committed(world.history).value());
      }
      if (input.kind == In::add) world.running |= just(input.number);
      if (input.kind == In::add || input.kind == In::remove) ++world.changes;
      return run(world, focus, task_for(member, deviation.input));
    }
    case Deviation::Kind::isolate:
      world.isolated = just(member);
      post_again(world);
      focus.messages = 0;
      return;
    case Deviation::Kind::stop:
      run(world, focus, task_for(member, In::restart));
      world.stopped = just(member);
      post_again(world);
      for (unsigned peer = 1; peer <= kMembers; ++peer)
        post(world, task_for(peer, In::gone, member));
      focus.messages = 0;
      return;
    case Deviation::Kind::slow_disk:
      world.slow_disks |= just(member);
      return;
    case Deviation::Kind::slow_apply:
      world.slow_applies |= just(member);
      return;
    case Deviation::Kind::hesitate:
      world.hesitant |= just(member);
      return;
    case Deviation::Kind::heal:
      return heal(world);
    default:
      return deviate_message(world, focus, deviation);
  }
}

void Schedule::deviate_message(World& world, Focus& focus, const Deviation& deviation) {
  using enum Deviation::Kind;
  const unsigned first_in_focus = world.size - focus.messages;
  Task task = world.queue[deviation.member];
  if (deviation.kind != duplicate) take(world, deviation.member);
  if (deviation.kind == lose || deviation.kind == bounce) {
    report_loss(world, task, deviation.kind == bounce);
  } else {
    task.is_held = deviation.kind == hold;
    *std::ranges::find_if(world.late, [](Task late) { return late.member == 0; }) = task;
  }
  focus.messages = static_cast<std::uint8_t>(world.size - first_in_focus);
}

std::string_view Schedule::name_of(const Deviation& deviation) const {
  constexpr std::array<std::string_view, 12> kNames{"",           "isolate",  "stop", "slow_disk",
                                                    "slow_apply", "hesitate", "heal", "lose",
                                                    "bounce",     "delay",    "hold", "duplicate"};
  if (deviation.kind != Deviation::Kind::input) {
    return kNames.at(static_cast<std::size_t>(deviation.kind));
  }
  return explorer::to_text(memo_.input(deviation.input).kind);
}

std::string Schedule::to_text(const Deviation& deviation) const {
  std::string text = std::string{name_of(deviation)} + ':' + std::to_string(deviation.member);
  const unsigned number = memo_.input(deviation.input).number;
  if (number != 0) text += ':' + std::to_string(number);
  return text;
}

void Schedule::dump(const World& world, std::ostream& out) {
  for (unsigned member = 1; member <= kMembers; ++member) {
    if (has(world.running, member)) memo_.machine(world.machines[member]).node.dump(out);
  }
}

}  // namespace quorate::sim::explorer
