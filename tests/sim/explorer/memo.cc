#include "tests/sim/explorer/memo.h"

#include <string>
#include <utility>

#include "tests/sim/explorer/hash.h"

namespace quorate::sim::explorer {
namespace {

constexpr std::size_t kMachinesCached = 1 << 13;

template <class Tag>
std::uint8_t narrow(Id<Tag> id) {
  return static_cast<std::uint8_t>(id.value());
}

Members set_of(const std::vector<MemberId>& ids) {
  Members members = 0;
  for (const MemberId id : ids) members |= just(narrow(id));
  return members;
}

std::uint64_t key_of(Number first, Number second) {
  return std::uint64_t{first} << 32 | second;
}

// Appends the value to the list, unless the table knows its fingerprint.
template <class Table, class Value>
Number interned(Table& numbers, std::vector<Value>& list, std::uint64_t fingerprint, Value value) {
  const auto [found, is_new] = numbers.try_emplace(fingerprint, static_cast<Number>(list.size()));
  if (is_new) list.push_back(std::move(value));
  return found->second;
}

}  // namespace

Memo::Memo() : cache_(kMachinesCached), histories_(1) {
  for (Number number = 0; number < number_of(Input::Kind::remove, kNumbersPerKind); ++number) {
    inputs_.push_back({static_cast<Input::Kind>(number / kNumbersPerKind),
                       static_cast<std::uint8_t>(number % kNumbersPerKind)});
  }
  envelopes_.resize(inputs_.size());
}

Number Memo::add(Machine machine) {
  first_machines_.push_back(machine);
  return number_of(std::move(machine), 0, 0);
}

Memo::Step Memo::step(Number from, Number input) {
  const auto known = steps_.find(key_of(from, input));
  if (known != steps_.end()) return known->second;
  Machine::Output output;
  Step step{number_of(machine(from).after(inputs_[input], output), from, input)};
  step.first_result = static_cast<Number>(results_.size());
  for (raft::Message& message : output.messages)
    results_.push_back({number_of(std::move(message))});
  for (const raft::ReadReady& read : output.reads) {
    const auto number = static_cast<std::uint8_t>(read.context.view().front() - '0');
    results_.push_back({0, number, narrow(read.index)});
  }
  step.end_result = static_cast<Number>(results_.size());
  steps_.emplace(key_of(from, input), step);
  return step;
}

Number Memo::checked(Number history, Number view) {
  const auto known = checks_.find(key_of(history, view));
  if (known != checks_.end()) return known->second;
  History next = histories_[history];
  next.check(views_[view]);
  const std::uint64_t fingerprint = next.fingerprint();
  return checks_[key_of(history, view)] =
             interned(history_numbers_, histories_, fingerprint, std::move(next));
}

const Machine& Memo::machine(Number number) {
  if (number < first_machines_.size()) return first_machines_[number];
  Cached& cached = cache_[number % kMachinesCached];
  if (cached.number != number) {
    const Summary& summary = summaries_[number];
    Machine::Output output;
    auto again =
        std::make_unique<Machine>(machine(summary.parent).after(inputs_[summary.input], output));
    cached = {number, std::move(again)};
  }
  return *cached.machine;
}

Number Memo::number_of(Machine machine, Number parent, Number input) {
  const auto number = static_cast<Number>(summaries_.size());
  const auto [found, is_new] = machine_numbers_.try_emplace(machine.fingerprint(), number);
  if (!is_new) return found->second;
  const raft::Node& node = machine.node;
  summaries_.push_back({.parent = parent,
                        .input = input,
                        .view = view_of(machine),
                        .term = static_cast<std::uint16_t>(node.term().value()),
                        .commit = narrow(node.commit_index()),
                        .last = narrow(node.last_index()),
                        .applied = narrow(node.applied_index()),
                        .leader = narrow(node.leader()),
                        .role = node.role(),
                        .voters = set_of(node.conf_state().voters),
                        .learners = set_of(node.conf_state().learners),
                        .removed = static_cast<Members>(machine.backend.removed),
                        .is_transferring = node.transferring_to() != MemberId{},
                        .has_write = !machine.writes.empty(),
                        .has_apply = !machine.to_apply.empty() || machine.has_snapshot_to_install,
                        .has_fetch = !machine.fetches.empty(),
                        .has_unflushed = machine.flushed.applied < machine.backend.applied,
                        .can_compact = machine.can_compact()});
  cache_[number % kMachinesCached] = {number, std::make_unique<Machine>(std::move(machine))};
  return number;
}

Number Memo::number_of(raft::Message message) {
  const Envelope envelope{message.type, narrow(message.from), narrow(message.to)};
  const std::uint64_t fingerprint = Hash{}.add(message).value();
  const Number number = interned(message_numbers_, inputs_, fingerprint,
                                 Input{Input::Kind::receive, 0, std::move(message)});
  envelopes_.resize(inputs_.size(), envelope);
  return number;
}

Number Memo::view_of(const Machine& machine) {
  const raft::Node& node = machine.node;
  View view{node.id(), node.term(), node.role() == raft::Role::leader, node.commit_index(),
            machine.whole_log()};
  const std::uint64_t fingerprint = view.fingerprint();
  return interned(view_numbers_, views_, fingerprint, std::move(view));
}

}  // namespace quorate::sim::explorer
