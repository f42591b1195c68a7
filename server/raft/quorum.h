// Quorums: a majority of the voters, or of both halves of a joint configuration (thesis §4.3).
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "common/id.h"

namespace quorate::raft {

// The position that a member has acknowledged: a log index, or the number of a read.
struct Ack {
  MemberId member;
  std::uint64_t position = 0;
};

struct Vote {
  MemberId member;
  bool is_granted = false;
};

enum class VoteResult : std::uint8_t { pending, won, lost };

// While `outgoing` is not empty, a decision needs a majority of both halves.
class Quorum {
 public:
  Quorum() = default;
  Quorum(std::vector<MemberId> voters, std::vector<MemberId> outgoing);

  [[nodiscard]] bool contains(MemberId member) const;
  // True when one member decides alone.
  [[nodiscard]] bool is_single() const;
  // The highest position that a quorum has reached. A voter without an ack is at 0, and the acks of
  // non-voters are ignored. Returns 0 if there are no voters.
  [[nodiscard]] std::uint64_t reached(std::span<const Ack> acks) const;
  // The election is lost as soon as the missing votes cannot win it, and always if there are no
  // voters.
  [[nodiscard]] VoteResult result(std::span<const Vote> votes) const;

 private:
  std::vector<MemberId> voters_;
  std::vector<MemberId> outgoing_;  // empty = not joint
};

}  // namespace quorate::raft
