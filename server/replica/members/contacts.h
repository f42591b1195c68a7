// Notes when the leader has last heard of each member (server/membership/contacts.h), and how long
// a learner has missed its leader.
#pragma once

#include <cstdint>
#include <map>

#include "server/membership/contacts.h"
#include "server/replica/core/core.h"

namespace quorate::replica {

// Thread: main.
class Contacts {
 public:
  // `core` must outlive this object.
  explicit Contacts(const Core& core) : core_{core} {}

  void tick();
  // Call for every message of Raft.
  void heard(MemberId from) {
    if (const auto found = members_.find(from); found != members_.end()) {
      found->second = {core_.ticks.now(), true};
    }
  }
  // Empty unless this member leads. The leader itself is left out.
  [[nodiscard]] membership::Contacts list() const;
  // True if this member leads, but the last heartbeats have had no response from a majority.
  [[nodiscard]] bool misses_quorum() const;
  // The leader that this member names to others; nobody while unknown. A learner holds no election,
  // so its Raft node keeps a dead leader for ever. This function gives that leader up.
  [[nodiscard]] MemberId leader() const;

 private:
  struct Heard {
    std::uint64_t tick = 0;  // of the last message, or at which the leader began to listen
    bool is_heard = false;
  };

  Core core_;
  Term term_;
  std::map<MemberId, Heard> members_;
  std::uint64_t suspecting_ticks_ = 0;  // for so long, this learner has suspected its leader
};

}  // namespace quorate::replica
