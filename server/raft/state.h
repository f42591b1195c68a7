// The internal state of Node, shared by the source files that handle its events and messages.
#pragma once

#include <deque>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "server/raft/entry_log.h"
#include "server/raft/node.h"
#include "server/raft/pending_writes.h"
#include "server/raft/read_queue.h"
#include "server/raft/tracker.h"

namespace quorate::raft {

// The most reads that a leader queues, its own and its followers'. Further ones are dropped.
inline constexpr std::size_t kReadsWaitingMax = 65'536;

// The context of a vote request during a leadership transfer. The text is etcd's.
inline constexpr std::string_view kCampaignTransfer = "CampaignTransfer";
// The context of the requests of failover.cc. To etcd they are ordinary requests.
inline constexpr std::string_view kCampaignFailover = "CampaignFailover";

enum class Election : std::uint8_t { pre_vote, vote, transfer, failover_pre_vote, failover };
enum class IfEmpty : std::uint8_t { send, skip };

struct Node::State {
  State(const Config& config, Rng rng, Restored restored);

  // node.cc: handles one event and collects its actions
  void handle(const Event& event);
  Actions finish();
  void hand_out_writes();
  void release_held();
  void hand_out_messages();
  void hand_out_entries();
  void send(Message message);

  // receive.cc: checks the term, then dispatches by type
  void receive(const Message& message);
  [[nodiscard]] bool accept_newer_term(const Message& message);
  void reject_older_term(const Message& message);
  void dispatch(const Message& message);

  // election.cc
  void tick();
  void tick_leader();
  void check_quorum();
  void stand_for_election(Election election);
  void request_vote(MemberId voter, Election election);
  void decide_election();
  void become_follower(Term new_term, MemberId new_leader);
  void become_candidate();
  void become_pre_candidate();
  void become_leader();
  void reset(Term new_term);
  [[nodiscard]] bool is_promotable() const;
  [[nodiscard]] bool has_unapplied_conf_change() const;
  [[nodiscard]] bool may_stand() const;

  // failover.cc
  void on_peer_gone(MemberId peer);
  [[nodiscard]] bool tick_failover();
  void open_round();
  void ask_to_succeed();
  void on_failover_request(const Message& request);
  void on_failover_response(const Message& response);
  void stop_asking();
  void count_grant(MemberId voter);
  void stand_if_unanimous();
  [[nodiscard]] bool has_granted(MemberId voter) const;
  [[nodiscard]] bool has_lost_leader() const;
  [[nodiscard]] bool is_leader_silent() const;

  // shared_log.cc: a follower compares its log with the leader's
  [[nodiscard]] bool has_other_data(const Message& append) const;
  void suspect_returning_leader(const Message& message);
  [[nodiscard]] Index awaited_witness() const;
  [[nodiscard]] EntryLog::Place before_witness(EntryLog::Place hint) const;
  [[nodiscard]] bool skips_witness(const Message& append) const;
  void accept_up_to(Index index);
  void note_accepted(Index index);
  void note_match(Index heartbeat_commit);
  void set_shares_log(bool is_so);
  void note_question(const SharedBytes& context);
  void take_read_index(const Message& response);

  // replicate.cc: from a leader to its followers
  void send_append(Tracker::Peer& peer) { try_send_append(peer, IfEmpty::send); }
  bool try_send_append(Tracker::Peer& peer, IfEmpty if_empty);
  void fetch_for(Tracker::Peer& peer);
  void on_fetched(const Fetched& fetched);
  [[nodiscard]] Inflights::Limits window() const {
    return {config.inflight_messages_max, config.inflight_bytes_max};
  }
  void send_entries(Tracker::Peer& peer, Term previous_term, std::vector<Entry> entries);
  bool try_send_snapshot(Tracker::Peer& peer);
  void send_heartbeat(Tracker::Peer& peer, const SharedBytes& context);
  void broadcast_append();
  void broadcast_heartbeat();
  [[nodiscard]] bool advance_commit();
  void after_commit();

  // handlers/on_*.cc: one file for each kind of message or event
  void on_vote(const Message& message);
  void respond_to_vote(const Message& message);
  void on_vote_response(const Message& message);
  void on_append(const Message& message);
  void on_append_response(const Message& message);
  void on_append_rejected(Tracker::Peer& peer, const Message& message);
  void on_append_accepted(Tracker::Peer& peer, const Message& message);
  void on_heartbeat(const Message& message);
  void on_heartbeat_response(const Message& message);
  void on_snapshot(const Message& message);
  void on_propose(const Message& message);
  void on_read_index(const Message& message);
  void on_read_index_response(const Message& message);
  void on_transfer_leader(const Message& message);
  void on_timeout_now();
  void on_persisted(PersistId id);
  void on_applied(Index index);
  void on_conf_applied(const ConfApplied& event);
  void on_compacted(const Compacted& event);
  void on_unreachable(MemberId peer);
  void on_snapshot_reported(const SnapshotReported& report);

  // Helpers of the handlers
  [[nodiscard]] bool follow(MemberId from);
  void acknowledge(MemberId to, Index index);
  void reject(const Message& append, EntryLog::Place hint);
  [[nodiscard]] bool contradicts_committed(const Message& append) const;
  [[nodiscard]] bool contradicts_committed(Index index, Term its_term) const;
  void commit_to(Index index);
  void learn_commit(Index index, Term index_term);
  void store(std::span<const Entry> entries);
  [[nodiscard]] bool is_snapshot_wanted(const SnapshotMeta& snapshot) const;
  void restore(const SnapshotMeta& snapshot);
  [[nodiscard]] bool is_snapshot_pending() const;
  [[nodiscard]] bool propose(std::vector<Proposal> proposals);
  [[nodiscard]] bool append_proposals(std::vector<Proposal> proposals);
  void append_own(EntryType type, SharedBytes data);
  [[nodiscard]] bool may_change_conf(const Proposal& proposal) const;
  void leave_joint_if_due();
  void apply_conf(const ConfState& conf);
  void transfer_to(MemberId to);
  void send_timeout_now(MemberId to);
  void transfer_after_removal();
  void ask_read(const SharedBytes& context);
  void queue_read(MemberId from, const SharedBytes& context);
  void start_early_reads();
  void confirm_reads();
  void respond_to_read(const ReadQueue::Read& read);
  void drop_reads();
  [[nodiscard]] bool has_committed_in_term() const;
  [[nodiscard]] HardState hard_state() const { return {term, vote, commit}; }
  [[nodiscard]] SoftState soft_state() const { return {leader, role}; }

  struct Held {
    PersistId after;
    Message message;
  };

  // Begins anew with each term, and with each message from the leader.
  struct Failover {
    bool is_leader_gone = false;
    std::uint32_t silent_ticks = 0;  // counts up to the election timeout
    std::uint32_t round_ticks = 0;   // left of the round; 0 = no round is open
    std::uint32_t yield_ticks = 0;   // left until this member asks again
    bool has_waited = false;         // this member has been asking since the last tick
    std::vector<MemberId> gone;      // other voters that were found gone since the round opened
    std::vector<Vote> grants;        // this member's own too, while it asks
  };

  struct Question {
    SharedBytes context;
    Index commit;  // when this member asked for the read index
  };

  const Config config;
  Rng rng;

  Term term;
  MemberId vote;
  Index commit;
  EntryLog log;
  Tracker tracker;
  Role role = Role::follower;
  MemberId leader;

  std::uint32_t election_elapsed = 0;  // ticks since the leader was heard, or the last check
  std::uint32_t heartbeat_elapsed = 0;
  std::uint32_t election_timeout = 0;  // drawn anew at each reset
  std::uint32_t expecting_ticks = 0;   // left; see Node::expects_leader()
  Election stood_in = Election::vote;  // this member's last candidacy
  Failover failover;

  // Followers only; see shared_log.cc.
  Term compared_term;  // the last term whose leader has shown the witness
  Term first_term;     // at the start
  struct Refused {
    Index previous;
    Index leader_commit;
  };
  std::optional<Refused> refused;  // the last such append since the last heartbeat
  bool shares_log = false;         // the leader has matched all committed entries of this member
  std::deque<Question> questions;  // for read indexes, without a response yet; the oldest first
  std::optional<Message> early_response;  // a read index that waits for `shares_log`

  // Leaders only.
  MemberId transferee;       // nobody = no transfer under way
  Index pending_conf_index;  // no conf change is accepted until this index is applied
  std::size_t uncommitted_bytes = 0;
  ReadQueue reads;
  std::vector<ReadQueue::Read> early_reads;  // wait until this term has committed something

  // Progress of writing and applying: applied <= applying <= durable.
  PendingWrites writes;
  HardState saved_hard_state;                    // as of the newest write, complete or not
  Index saved_index;                             // entries up to here are in a write, done or not
  std::optional<SnapshotMeta> unsaved_snapshot;  // received, not yet in a write
  bool has_unsaved_conf = false;  // a conf change's commit index is not yet in a write
  Index applying;                 // handed out for applying up to here
  Index applied;
  Index conf_awaited;  // a conf change handed out; 0 = none
  bool is_founding;    // see Node

  std::vector<Message> to_hold;  // of this step: promises that wait for the disk
  std::deque<Held> held;
  SoftState told_soft_state;
  Actions actions;
};

}  // namespace quorate::raft
