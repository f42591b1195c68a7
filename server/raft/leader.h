// The role of the member that has won its term.
//
// Events and responses only record facts: a new entry, a follower's match, a read that waits.
// conclude() draws all consequences once, at the end of the step, in this order:
//
//   the matches of a majority  -> the commit index
//   the rounds of a majority   -> the reads that may be served    read_rounds.h
//   a new round, or the timer  -> heartbeats
//   each follower's position   -> appends, a fetch or a snapshot  replication.h
//   the successor's match      -> the order to stand for election
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "server/raft/core.h"
#include "server/raft/election.h"
#include "server/raft/read_rounds.h"
#include "server/raft/replication.h"

namespace quorate::raft {

class Leader {
 public:
  // Appends the first entry of the term.
  Leader(Core& core, Cause cause);

  // Returns false if this member must step down.
  [[nodiscard]] bool tick(const Core& core);
  // Returns false if the proposals are dropped.
  [[nodiscard]] bool propose(Core& core, std::vector<Proposal>& proposals);
  void read(Core& core, MemberId client, const SharedBytes& context);
  void transfer_to(const Core& core, MemberId successor);
  // A response of the current term to an append or a heartbeat.
  void on_response(const Core& core, const Message& response);
  void on_persisted() { has_news_ = true; }
  void on_conf_changed(const Core& core);
  // For the caller's reports about a follower. Null if there is no such follower.
  [[nodiscard]] Replication* replication_to(MemberId follower);

  void conclude(Core& core) {
    if (has_news_) draw_consequences(core);
  }
  // Call with the entries that the step hands out to be applied.
  void on_handed_out(const std::vector<Entry>& entries);
  void step_down(Core& core) const { reads_.drop_all(core); }

  [[nodiscard]] Cause cause() const { return cause_; }
  [[nodiscard]] MemberId successor() const { return transfer_ ? transfer_->successor : MemberId{}; }
  [[nodiscard]] std::vector<Node::PeerProgress> progress(const Core& core) const;

 private:
  friend class Fingerprint;

  struct Peer {
    Replication replication;
    bool is_voter = false;
    bool is_active = false;  // it has responded since the last check of the quorum
    Round round{};           // the newest one that it has confirmed
    Deadline next_prompt{};
  };
  struct Transfer {
    MemberId successor;
    Deadline deadline;
    bool is_ordered = false;  // the successor was told to stand
  };

  void draw_consequences(Core& core);
  void send_heartbeats(Core& core);
  void match_configuration(const Core& core);
  [[nodiscard]] Peer* find(MemberId id);
  // The highest value that a majority of the voters has reached, but at least `floor`.
  template <class Value, class OfPeer>
  [[nodiscard]] Value agreed(const Core& core, Value floor, Value own, OfPeer of_peer) const;

  Cause cause_;
  Index first_index_;  // of this term
  Index last_change_;  // no later entry is a conf change
  bool is_voter_ = true;
  bool has_news_ = true;           // in this step
  std::size_t backlog_bytes_ = 0;  // of the proposals that are not handed out yet
  Deadline next_heartbeat_;
  Deadline next_quorum_check_;
  std::vector<Peer> peers_;  // the other members, by id
  ReadRounds reads_;
  std::optional<Transfer> transfer_;
};

}  // namespace quorate::raft
