// Numbers the machines, inputs and histories that the search meets, and computes each step once.
// Millions of cluster states combine far fewer member states, so most steps are one lookup.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

#include "tests/sim/explorer/history.h"
#include "tests/sim/explorer/machine.h"

namespace quorate::sim::explorer {

using Number = std::uint32_t;  // of a machine, an input, a view or a history
using Members = std::uint8_t;  // a set: member 1 is bit 1

[[nodiscard]] constexpr Members just(unsigned member) {
  return static_cast<Members>(1U << member);
}

// The facts about a machine that the schedule needs.
struct Summary {
  Number parent = 0;  // this machine is the parent's successor by `input`
  Number input = 0;
  Number view = 0;
  std::uint16_t term = 0;
  std::uint8_t commit = 0;
  std::uint8_t last = 0;
  std::uint8_t applied = 0;
  std::uint8_t leader = 0;
  raft::Role role = raft::Role::follower;
  Members voters = 0;
  Members learners = 0;
  Members removed = 0;
  bool is_transferring : 1 = false;
  bool has_write : 1 = false;
  bool has_apply : 1 = false;
  bool has_fetch : 1 = false;
  bool has_unflushed : 1 = false;
  bool can_compact : 1 = false;
};

// A message, or else the index for a read.
struct Result {
  Number message = 0;
  std::uint8_t read = 0;
  std::uint8_t read_index = 0;
};

struct Envelope {
  raft::MessageType type{};
  std::uint8_t from = 0;  // 0 unless the input is a message
  std::uint8_t to = 0;
};

class Memo {
 public:
  struct Step {
    Number machine = 0;
    Number first_result = 0;
    Number end_result = 0;
  };

  Memo();

  // Requires: no step was taken yet.
  [[nodiscard]] Number add(Machine machine);
  [[nodiscard]] Step step(Number machine, Number input);
  // The history that has also seen this view. History 0 is empty.
  [[nodiscard]] Number checked(Number history, Number view);

  [[nodiscard]] static constexpr Number number_of(Input::Kind kind, unsigned number = 0) {
    return static_cast<Number>(kind) * kNumbersPerKind + number;
  }
  [[nodiscard]] const Summary& summary(Number machine) const { return summaries_[machine]; }
  [[nodiscard]] const Input& input(Number number) const { return inputs_[number]; }
  [[nodiscard]] Envelope envelope(Number input) const { return envelopes_[input]; }
  [[nodiscard]] Result result(Number number) const { return results_[number]; }
  [[nodiscard]] Index committed(Number history) const { return histories_[history].committed(); }
  // The reference is valid until the next call of a function that is not const.
  [[nodiscard]] const Machine& machine(Number number);
  [[nodiscard]] std::size_t machine_count() const { return summaries_.size(); }

 private:
  static constexpr Number kNumbersPerKind = 8;
  template <class Value>
  using Table = boost::unordered_flat_map<std::uint64_t, Value>;
  struct Cached {
    Number number = 0;
    std::unique_ptr<Machine> machine;
  };

  [[nodiscard]] Number number_of(Machine machine, Number parent, Number input);
  [[nodiscard]] Number number_of(raft::Message message);
  [[nodiscard]] Number view_of(const Machine& machine);

  std::vector<Summary> summaries_;
  std::vector<Machine> first_machines_;
  // A machine takes kilobytes, so only some are kept. The others are computed from their parents.
  std::vector<Cached> cache_;
  std::vector<Input> inputs_;
  std::vector<Envelope> envelopes_;
  std::vector<Result> results_;
  std::vector<View> views_;
  std::vector<History> histories_;
  Table<Number> machine_numbers_, message_numbers_, view_numbers_, history_numbers_, checks_;
  Table<Step> steps_;
};

}  // namespace quorate::sim::explorer
