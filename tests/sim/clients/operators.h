// The people who run a simulated cluster. They add, promote, update and remove members at random.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <unordered_set>

#include "common/rng.h"
#include "tests/sim/replica_member.h"

namespace raftpb {
class ConfChange;
}

namespace quorate::sim {

class Operators {
 public:
  // `changed` is called when a change is acknowledged.
  Operators(Rng rng, std::function<void()> changed) : rng_{rng}, changed_{std::move(changed)} {}

  // Sends one random membership change to this member.
  void ask(ReplicaMember& member);
  void add(ReplicaMember& member, membership::MemberKind kind);
  // Call when this change is committed.
  void happened(const raftpb::ConfChange& change);

 private:
  void add(ReplicaMember& member);
  void change(ReplicaMember& member, MemberId id);
  // The callback checks that an acknowledged change with this URL is in the log. Empty: no check.
  [[nodiscard]] replica::MembersChanged expect(ReplicaMember& member, std::string url);
  [[nodiscard]] std::string fresh_url() { return "http://peer-" + std::to_string(++urls_) + ":1"; }

  Rng rng_;
  std::function<void()> changed_;
  std::uint64_t urls_ = 100;
  std::unordered_set<std::string> happened_;  // peer URLs that were given to members
};

}  // namespace quorate::sim
