#include "tests/sim/explorer/machine.h"

#include <array>
#include <utility>

#include "server/raft/describe.h"
#include "server/raft/entry_log.h"
#include "tests/sim/explorer/fingerprint.h"
#include "tests/sim/explorer/hash.h"
#include "tests/sim/failure.h"
#include "tests/unit/raft/conf_change_text.h"

namespace quorate::sim::explorer {
namespace {

raft::Node started(const raft::Config& config, const raft::testing::DurableLog& disk,
                   const Backend& backend) {
  raft::Restored restored = disk.restored(backend.applied, backend.conf);
  // As in server/replica/core/consensus.cc.
  restored.is_founding = disk.start_index == Index{} && disk.term_of(disk.last_index()) == Term{1};
  return {config, rng_of(config.id, disk.hard_state.term), std::move(restored)};
}

raft::Event proposal_to(raft::ConfChangeType type, MemberId member) {
  return raft::Proposed{{{raft::EntryType::conf_change,
                          SharedBytes{raft::testing::to_text(raft::ConfChange{type, member})}}}};
}

}  // namespace

std::string_view to_text(Input::Kind kind) {
  constexpr std::array kNames{
      "receive",     "tick",          "hesitant_tick", "write",    "apply",   "fetch", "restart",
      "power_cut",   "timeout",       "propose",       "read",     "compact", "trim",  "gone",
      "unreachable", "snapshot_sent", "snapshot_lost", "transfer", "add",     "remove"};
  return kNames.at(static_cast<std::size_t>(kind));
}

std::string to_text(const Input& input) {
  const std::string name{to_text(input.kind)};
  if (input.kind == Input::Kind::receive) return name + ' ' + raft::to_text(input.message);
  if (input.kind < Input::Kind::gone) return name;
  return name + ' ' + raft::to_text(MemberId{input.number});
}

Machine::Machine(const raft::Config& settings, raft::testing::DurableLog log, Backend state)
    : config{settings},
      disk{std::move(log)},
      backend{state},
      flushed{std::move(state)},
      node{started(config, disk, backend)} {}

Machine::Machine(const Machine& other)
    : config{other.config},
      disk{other.disk},
      backend{other.backend},
      flushed{other.flushed},
      node{copy_of(other.node)},
      invariants{other.invariants},
      writes{other.writes},
      to_apply{other.to_apply},
      has_snapshot_to_install{other.has_snapshot_to_install},
      fetches{other.fetches} {}

Machine Machine::after(const Input& input, Output& output) const {
  if (input.kind == Input::Kind::restart || input.kind == Input::Kind::power_cut) {
    const bool falls_back = input.kind == Input::Kind::power_cut || has_snapshot_to_install;
    Machine restarted{config, disk, falls_back ? flushed : backend};
    restarted.flushed = flushed;
    return restarted;
  }
  Machine next{*this};
  const raft::Event event = next.event_for(input);
  raft::Actions actions = next.node.step(event);
  if (const auto broken = next.invariants.broken(next.node)) throw Failure{*broken};
  if (next.node.leader() != node.leader()) {
    // The invariants remember an earlier leader, which is not a part of the fingerprint.
    next.invariants = {};
    static_cast<void>(next.invariants.broken(next.node));
  }
  claim(!actions.conflict, "a member's log never contradicts its leader");
  if (const auto* const applied = std::get_if<raft::ConfApplied>(&event)) {
    next.backend.conf = next.node.conf_state();
    if (applied->change.type == raft::ConfChangeType::remove) {
      next.backend.removed |= 1U << applied->change.member.value();
    }
  }
  if (actions.persist) {
    if (actions.persist->snapshot) next.to_apply.clear();
    next.writes.push_back(std::move(*actions.persist));
  }
  next.to_apply.insert(next.to_apply.end(), actions.apply.begin(), actions.apply.end());
  next.fetches.insert(next.fetches.end(), actions.fetches.begin(), actions.fetches.end());
  output = {std::move(actions.send), std::move(actions.reads)};
  return next;
}

raft::Event Machine::event_for(const Input& input) {
  using enum Input::Kind;
  const MemberId other{input.number};
  switch (input.kind) {
    case receive:
      return raft::Received{input.message};
    case write:
      return complete_write();
    case apply:
      return apply_waiting();
    case fetch:
      return complete_fetch();
    case hesitant_tick:
      return raft::Tick{.may_campaign = false};
    case timeout:
      return raft::Campaign{};
    case propose:
      return raft::Proposed{{{raft::EntryType::normal, SharedBytes{raft::to_text(config.id)}}}};
    case read:
      return raft::ReadAsked{SharedBytes{std::to_string(input.number)}};
    case compact:
      flushed = backend;
      disk.release(backend.applied);
      return raft::Compacted{backend.applied};
    case trim:
      return raft::Compacted{backend.applied, disk.start_index};
    case gone:
      return raft::PeerGone{other};
    case unreachable:
      return raft::Unreachable{other};
    case snapshot_sent:
    case snapshot_lost:
      return raft::SnapshotReported{other, input.kind == snapshot_sent};
    case transfer:
      return raft::TransferAsked{other};
    case add:
      return proposal_to(raft::ConfChangeType::add_voter, other);
    case remove:
      return proposal_to(raft::ConfChangeType::remove, other);
    default:
      return raft::Tick{};
  }
}

raft::Event Machine::complete_write() {
  const raft::Persist persist = std::move(writes.front());
  writes.erase(writes.begin());
  disk.write(persist);
  if (persist.snapshot) {
    flushed = {persist.snapshot->index, persist.snapshot->conf};
    has_snapshot_to_install = true;
  }
  return raft::Persisted{persist.id};
}

raft::Event Machine::apply_waiting() {
  if (std::exchange(has_snapshot_to_install, false)) {
    backend = flushed;
    return raft::Applied{backend.applied};
  }
  const std::vector<raft::Entry> entries = std::exchange(to_apply, {});
  for (const raft::Entry& entry : entries) {
    claim(entry.index == backend.applied.next(), "entries are applied in order, none twice");
    claim(disk.term_of(entry.index) == entry.term, "an applied entry is on the member's disk");
    backend.applied = entry.index;
  }
  if (entries.back().type == raft::EntryType::normal) return raft::Applied{backend.applied};
  const raft::ConfChange change = raft::testing::conf_change_from(entries.back().data.view());
  return raft::ConfApplied{backend.applied, node.can_apply(change) ? change : raft::ConfChange{}};
}

raft::Event Machine::complete_fetch() {
  const raft::Fetch fetch = fetches.front();
  fetches.erase(fetches.begin());
  raft::Fetched fetched{fetch.peer, fetch.first, {}};
  if (fetch.first <= disk.start_index) return fetched;
  const raft::EntryLog stored{disk.start_index, disk.start_term, disk.entries};
  fetched.entries = stored.slice(fetch.first, fetch.last, fetch.bytes_max);
  return fetched;
}

std::uint64_t Machine::fingerprint() const {
  return Hash{}
      .add(config.id, fingerprint_of(node), disk.hard_state, disk.start_index, disk.start_term,
           disk.entries, backend.applied, backend.conf, backend.removed, flushed.applied,
           flushed.conf, flushed.removed, writes, to_apply, has_snapshot_to_install, fetches)
      .value();
}

raft::testing::DurableLog Machine::whole_log() const {
  raft::testing::DurableLog log = disk;
  for (const raft::Persist& persist : writes) log.write(persist);
  return log;
}

bool Machine::can_compact() const {
  return node.applied_index() >= node.first_index();
}

}  // namespace quorate::sim::explorer
