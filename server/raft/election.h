// Elections: asking for votes, casting one, and counting them (Raft §5.2, §5.4.1).
//
// A pre-vote asks the same question about the next term, but changes no term and no vote (thesis
// §9.6). So a member asks for pre-votes as a follower, and becomes a Candidate only with a new
// term.
#pragma once

#include <cstdint>
#include <vector>

#include "server/raft/core.h"

namespace quorate::raft {

// The reason for an election. A request names it in its context.
enum class Cause : std::uint8_t {
  timeout,
  transfer,  // the leader has asked for it (thesis §3.10)
  failover,  // see failover.h. To etcd, this is an ordinary request.
};
[[nodiscard]] Cause cause_of(const Message& request);

// `type` is vote or pre_vote.
void ask_for_vote(Core& core, MessageType type, Cause cause, MemberId voter);
// Grants or refuses a request. Returns true if that has cast this member's vote.
// Requires: a request for a real vote is of the current term.
bool respond_to_vote(Core& core, MemberId leader, const Message& request);

// Asks all other voters, and counts their responses. This member is taken to vote for itself.
class Ballot {
 public:
  Ballot(Core& core, MessageType type, Cause cause);

  // Only a voter's first response counts.
  void count(const Message& response);
  [[nodiscard]] bool is_won(const Core& core) const;
  [[nodiscard]] bool is_lost(const Core& core) const;

 private:
  friend class Fingerprint;

  std::vector<MemberId> awaited_;
  std::size_t grants_ = 1;
};

// The role of a member that has begun a term, and has voted for itself.
class Candidate {
 public:
  Candidate(Core& core, Cause cause);

  void on_response(const Message& response) { ballot_.count(response); }
  [[nodiscard]] bool has_won(const Core& core) const;
  [[nodiscard]] bool has_lost(const Core& core) const { return ballot_.is_lost(core); }
  [[nodiscard]] bool has_timed_out(const Core& core) const { return core.has_passed(timeout_); }
  [[nodiscard]] Cause cause() const { return cause_; }

 private:
  friend class Fingerprint;

  Cause cause_;
  Ballot ballot_;
  Deadline timeout_;
};

}  // namespace quorate::raft
