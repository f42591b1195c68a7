// One member of an explored cluster: a real raft::Node, its disk, and the work that it has asked
// for. A machine is a value: a step leaves it as it is, and returns its successor.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "server/raft/invariants.h"
#include "tests/unit/raft/durable_log.h"

namespace quorate::sim::explorer {

// Something that happens to a machine.
struct Input {
  enum class Kind : std::uint8_t {
    receive,
    tick,
    hesitant_tick,  // the member may not campaign in it
    write,          // the oldest write completes
    apply,          // the state machine takes what waits for it
    fetch,          // the oldest Fetch completes
    restart,        // the writes under way are lost
    power_cut,      // and the state machine falls back to its last compaction
    timeout,
    propose,
    read,     // `number` tells the reads of a run apart
    compact,  // the applied entries leave the memory and the disk
    trim,     // they leave only the memory
    // `number` names a member.
    gone,
    unreachable,
    snapshot_sent,
    snapshot_lost,
    transfer,
    add,
    remove,
  };

  Kind kind = Kind::tick;
  std::uint8_t number = 0;
  raft::Message message{};
};

[[nodiscard]] std::string_view to_text(Input::Kind kind);
[[nodiscard]] std::string to_text(const Input& input);

// The state machine needs no data: the checks make sure that an index has only one history.
struct Backend {
  Index applied;
  raft::ConfState conf;
  unsigned removed = 0;  // a set, in which member 1 is bit 1; a snapshot empties it
};

struct Machine {
  struct Output {
    std::vector<raft::Message> messages;
    std::vector<raft::ReadReady> reads;
  };

  Machine(const raft::Config& settings, raft::testing::DurableLog log, Backend state);
  Machine(const Machine& other);
  Machine(Machine&&) = default;

  // Throws Failure if the node breaks an invariant, or reports a conflict with its leader.
  [[nodiscard]] Machine after(const Input& input, Output& output) const;
  [[nodiscard]] std::uint64_t fingerprint() const;
  // The disk, once the writes under way are complete.
  [[nodiscard]] raft::testing::DurableLog whole_log() const;
  [[nodiscard]] bool can_compact() const;

  raft::Config config;
  raft::testing::DurableLog disk;
  Backend backend;
  Backend flushed;  // survives a power cut
  raft::Node node;
  raft::Invariants invariants;
  std::vector<raft::Persist> writes;
  std::vector<raft::Entry> to_apply;
  bool has_snapshot_to_install = false;  // `flushed` has it
  std::vector<raft::Fetch> fetches;

 private:
  [[nodiscard]] raft::Event event_for(const Input& input);
  [[nodiscard]] raft::Event complete_write();
  [[nodiscard]] raft::Event apply_waiting();
  [[nodiscard]] raft::Event complete_fetch();
};

}  // namespace quorate::sim::explorer
