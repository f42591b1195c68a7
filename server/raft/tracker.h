// The configuration in force, and what a leader or candidate knows of each member in it.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "server/raft/progress.h"
#include "server/raft/quorum.h"
#include "server/raft/types.h"

namespace quorate::raft {

class Tracker {
 public:
  struct Peer {
    MemberId id;
    bool is_learner = false;
    Progress progress;
    bool may_resend = true;  // no heartbeat response has come since the last periodic heartbeat
  };

  // Requires: check_conf(conf). `last_index` is the end of the local log, where probing starts.
  Tracker(const ConfState& conf, Index last_index, Inflights::Limits window);

  [[nodiscard]] const ConfState& conf() const { return conf_; }
  [[nodiscard]] const Quorum& quorum() const { return quorum_; }
  [[nodiscard]] bool is_voter(MemberId member) const { return quorum_.contains(member); }
  // Sorted by id.
  [[nodiscard]] std::span<Peer> peers() { return peers_; }
  [[nodiscard]] std::span<const Peer> peers() const { return peers_; }
  [[nodiscard]] Peer* find(MemberId member);  // null = not in the configuration

  // Members that stay in the configuration keep their progress. Requires: check_conf(conf).
  void switch_to(const ConfState& conf, Index last_index);
  // Forgets all progress and votes, as at the start of a term.
  void reset(Index last_index);

  // The highest index that a quorum holds durably.
  [[nodiscard]] Index committed() const;
  [[nodiscard]] bool is_quorum_active() const;

  void reset_votes() { votes_.clear(); }
  // Only a member's first vote counts.
  void record_vote(MemberId member, bool is_granted);
  [[nodiscard]] VoteResult vote_result() const { return quorum_.result(votes_); }

 private:
  ConfState conf_;
  Quorum quorum_;
  std::vector<Peer> peers_;
  std::vector<Vote> votes_;
  Inflights::Limits window_;
};

}  // namespace quorate::raft
