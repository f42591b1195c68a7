// Clients that hold leases with keys, keep them alive for a while, and then revoke them or let them
// expire. A lease never expires before the time promised to its holder, but always some time after.
#pragma once

#include <cstdint>
#include <vector>

#include "tests/sim/clients/clients.h"

namespace quorate::sim {

class LeaseClients {
 public:
  LeaseClients(Rng rng, const Scheduler& scheduler, const Model& model, Clients& clients)
      : rng_{rng}, scheduler_{scheduler}, model_{model}, clients_{clients} {}

  // Sends one random request to this member.
  void ask(ReplicaMember& member);
  // Call when the revocation of this lease is committed.
  void ended(std::int64_t id) const;
  // True if a client has asked for the revocation of this lease.
  [[nodiscard]] bool is_given_back(std::int64_t id) const {
    return leases_[static_cast<std::size_t>(id - 1)].is_given_back;
  }

 private:
  struct Lease {
    std::int64_t id = 0;
    std::int64_t ttl = 0;        // seconds
    Time kept_until{};           // as promised to the holder
    bool is_given_back = false;  // a revoke was sent
  };

  void grant(ReplicaMember& member);
  void renew(ReplicaMember& member, std::size_t place);
  void give_back(ReplicaMember& member, std::size_t place);
  void kept(std::size_t place, Time asked, std::int64_t seconds);

  Rng rng_;
  const Scheduler& scheduler_;
  const Model& model_;
  Clients& clients_;
  std::vector<Lease> leases_;  // [0] has the id 1
};

}  // namespace quorate::sim
