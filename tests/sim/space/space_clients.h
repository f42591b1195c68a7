// Clients that fill a store and empty it again. They act in phases: they update, load data, flood
// the store until it refuses them, delete in one step or in many, or rest.
#pragma once

#include <cstdint>
#include <string>

#include "tests/sim/clients/clients.h"

namespace quorate::sim {

class SpaceClients {
 public:
  // No request of these clients takes more of the quota.
  static constexpr std::int64_t kRequestBytesMax = 12'000;

  // `quota_bytes` is the smallest quota of the members. The references must outlive the clients.
  SpaceClients(Rng rng, const Scheduler& scheduler, const Model& model, Clients& clients,
               std::int64_t quota_bytes)
      : rng_{rng},
        scheduler_{scheduler},
        model_{model},
        clients_{clients},
        quota_bytes_{quota_bytes} {}

  void ask(ReplicaMember& member);

  // ---- After the faults

  // Deletes the loaded data, and then keeps sending large writes, of which one must succeed.
  void demand(ReplicaMember& member);
  [[nodiscard]] bool is_served() const { return is_served_; }
  [[nodiscard]] bool has_loaded_data() const;
  // The steps of docs/limits.md for an alarm that does not end by itself.
  void compact_and_disarm(ReplicaMember& member, MemberId alarmed);

 private:
  enum class Phase : std::uint8_t { update, load, flood, delete_at_once, delete_in_steps, rest };
  // Many small keys have tombstones that are as large as their rows.
  struct Shape {
    std::size_t key_bytes;
    std::size_t value_bytes;
    int puts;  // in one transaction

    [[nodiscard]] std::int64_t bytes() const;  // of that transaction
  };

  void begin_phase();
  [[nodiscard]] bool is_phase_over() const;
  void put_rows(ReplicaMember& member);
  void delete_rows(ReplicaMember& member, std::size_t keys_max);

  Rng rng_;
  const Scheduler& scheduler_;
  const Model& model_;
  Clients& clients_;
  std::int64_t quota_bytes_;
  Phase phase_ = Phase::rest;
  Shape shape_{};
  std::int64_t goal_bytes_ = 0;  // the phase's writes for `update`, and else the live data
  std::size_t keys_per_delete_ = 1;
  Time phase_end_{};
  Time next_request_{};
  std::uint64_t keys_ = 0;  // that were loaded
  bool is_served_ = false;
};

}  // namespace quorate::sim
