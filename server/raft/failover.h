// Elects a successor in one round when a majority has lost the leader.
//
// A follower has lost the leader when it has evidence of its own: the leader's process has ended
// (PeerGone), the leader was removed, or it has been silent for an election timeout. The follower
// then opens a round, and asks for pre-votes with Cause::failover. It keeps its term, its role and
// its leader, so false evidence changes nothing, and the leader's next message ends the round.
//
// Only a member that has lost the leader too responds. The members have ranks: the newer log ranks
// higher, and of equal logs the lower id. A member grants the request of a higher member, and
// responds to a lower one with a request of its own. Suppose A ranks above B:
//
//   A loses the leader first                      B loses the leader first
//   A asks; B ignores the request                 B asks; A ignores the request
//   B loses the leader and asks; A asks again     A loses the leader and asks
//   B grants, and A stands for election           B grants, and A stands for election
//
// Only the first member in the order can get the pre-votes of all others, so it stands at once and
// the vote does not split. If another voter is silent too, a majority is enough after a whole tick.
// If the round elects nobody, the random election timeout follows, as in etcd.
#pragma once

#include <optional>
#include <vector>

#include "server/raft/core.h"

namespace quorate::raft {

// A follower has one of these from its first evidence until it hears a leader.
class Failover {
 public:
  // `leader` is nobody if the follower has known none for an election timeout, or since its start.
  explicit Failover(MemberId leader) : leader_{leader} {}

  void on_peer_gone(Core& core, MemberId peer);
  // Takes the place of tick() when the leader has been silent for an election timeout.
  void on_silence(Core& core);
  void tick(Core& core);
  // Returns true if the request deserves the response of an ordinary pre-vote.
  [[nodiscard]] bool on_request(Core& core, const Message& request);
  void on_grant(const Core& core, MemberId voter);

  [[nodiscard]] bool is_round_open() const { return round_.has_value(); }
  [[nodiscard]] bool has_yielded(const Core& core) const { return !core.has_passed(yield_); }
  // True if this member should stand for election now.
  [[nodiscard]] bool is_won(const Core& core) const;

 private:
  friend class Fingerprint;

  enum class Wait : std::uint8_t { none, since_last_tick, over };

  void open_round(Core& core);
  void ask(Core& core);
  void stop_asking();
  [[nodiscard]] bool is_asking() const { return !grants_.empty(); }

  MemberId leader_;
  bool is_leader_gone_ = false;
  std::optional<Deadline> round_;  // the end of the open round
  Deadline yield_;                 // this member does not ask before then
  Wait wait_ = Wait::none;         // for the voters beyond a majority
  std::vector<MemberId> gone_;     // other voters that were found gone since the round opened
  std::vector<MemberId> grants_;   // this member's own too, while it asks
};

}  // namespace quorate::raft
