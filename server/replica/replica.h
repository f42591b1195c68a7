// One member's state and logic, on one thread. Requests become log entries, committed entries
// become state, and state becomes responses. Pure: all I/O goes through ports.
//
//   propose() --> turn's batch --> raft::Node --> LogPort --> committed --> apply --> CommandDone
//                                                                            |
//                                                             BackendBatch --> BackendPort
//
// The other jobs of a member are parts in files of their own. They propose through Consensus:
//
//   LeaseCoordinator    expires and renews leases      MemberChanges      changes the membership
//   BackendFlusher      writes the backend, compacts   LeaderTransfer     transfers leadership
//   Quota               refuses writes without space   Publication        publishes name and URLs
//   CorruptionChecker   compares the members' hashes   HistoryCheck       does so at the start
//   StartGuard          holds a foreign log back       SnapshotInstaller  installs snapshots
#pragma once

#include <deque>
#include <functional>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/thread_checker.h"
#include "server/replica/command_in_progress.h"
#include "server/replica/core.h"
#include "server/replica/corrupt/compaction_hashes.h"
#include "server/replica/corrupt/corruption_checker.h"
#include "server/replica/corrupt/history_check.h"
#include "server/replica/corrupt/kv_hasher.h"
#include "server/replica/election_log.h"
#include "server/replica/lag_log.h"
#include "server/replica/lease_coordinator.h"
#include "server/replica/members/leader_transfer.h"
#include "server/replica/members/member_changes.h"
#include "server/replica/members/publication.h"
#include "server/replica/members/start_guard.h"
#include "server/replica/propose/batching.h"
#include "server/replica/propose/held_proposals.h"
#include "server/replica/propose/proposal_queue.h"
#include "server/replica/propose/quota.h"
#include "server/replica/read/read_index.h"
#include "server/replica/read/state_reader.h"
#include "server/replica/read/watch_history.h"
#include "server/replica/storage/backend_flusher.h"
#include "server/replica/storage/backend_gate.h"
#include "server/replica/storage/snapshot_installer.h"
#include "server/replica/v2_expiry.h"
#include "server/watch/hub.h"

namespace quorate::replica {

// Thread: main.
class Replica final : private Consensus {
 public:
  // The ports and the clock must outlive the replica. Pass the backend's content to restore_state()
  // before start().
  Replica(Config config, Ports ports, raft::Restored restored, Rng rng, const Clock& clock,
          Log log);

  // ---- Called by the owner

  // Loads the state that the backend holds: keys, leases, members, users, roles, alarms.
  [[nodiscard]] Status restore_state(const Restored& restored);
  // `ready` is called once: this member has caught up, published itself and checked its history.
  void start(std::function<void()> ready);
  void tick();  // once per heartbeat interval
  // True if no timer or heartbeat is due soon, so ticks may be delayed and delivered together.
  [[nodiscard]] bool is_at_rest() const;
  void receive(raft::Message message);
  // See PeerListener.
  void unreachable(MemberId peer) { step(raft::Unreachable{peer}); }
  void snapshot_reported(MemberId peer, bool arrived) {
    step(raft::SnapshotReported{peer, arrived});
  }
  void flush();  // call at the end of every turn: proposes and writes what has accumulated
  void backend_advanced(const BackendWritten& written);  // more of the backend is durable
  // Fails all waiting requests with "server stopped".
  void stop();

  // Runs `work` soon, outside the current call stack.
  void later(Callback<void()> work) { ports_.tasks.later(std::move(work)); }

  // ---- Requests

  // See Consensus. The first overload proposes as an anonymous client.
  void propose(Request request, std::string_view wire, CommandDone done) {
    propose(auth::Identity{}, std::move(request), wire, std::move(done));
  }
  void propose(auth::Identity who, Request request, std::string_view wire,
               CommandDone done) override;
  // Also sets the request's id and time.
  void propose(v2store::Command request, V2Done done) override;
  // The id of the latest propose().
  [[nodiscard]] RequestId last_proposed() const { return last_proposed_; }
  // Call when the caller has gone. If Raft has not got the proposal yet, it is dropped and its
  // callback gets an error. Otherwise nothing happens.
  void withdraw(RequestId id);
  void confirm_read(ReadWaiter waiter) override;
  [[nodiscard]] std::shared_ptr<RangeRead> make_range_read(RangeQuery query,
                                                           RangeConsumer& consumer);
  [[nodiscard]] std::shared_ptr<HistoryRead> make_history_read(RowNumber after,
                                                               HistoryConsumer& consumer);
  // Runs a read-only transaction on the current state, once its rows are in memory. `op` must live
  // until `done` is called.
  void read_txn(const mvcc::TxnOp& op, StateReader::TxnRead done);
  // Fetches the rows that an outcome names. Compaction keeps them until they are read.
  void fetch_rows(const std::vector<RowNumber>& rows, Rows::Done done);
  // Resets the lease to its full TTL. `done` gets 0 if the lease does not exist.
  void renew_lease(LeaseId id, LeaseRenewed done);
  void look_up_lease(LeaseId id, LeaseFound done);
  [[nodiscard]] LeaseId unused_lease_id();
  // See PeerListener.
  void hash_kv(Revision at, KvHashed done);
  // Membership changes. `done` gets all members once the change is applied.
  void add_member(const std::vector<Url>& peer_urls, membership::MemberKind kind,
                  MembersChanged done);
  void remove_member(MemberId id, MembersChanged done);
  void update_member(MemberId id, std::vector<std::string> peer_urls, MembersChanged done);
  void promote_member(MemberId id, MembersChanged done);
  // Proposes the version that all members understand. The leader calls this.
  void set_cluster_version(std::string_view version);
  // The stream sends its responses at the ends of turns. `port` must outlive the stream.
  [[nodiscard]] std::unique_ptr<watch::WatchStream> open_watch(watch::StreamPort& port);
  [[nodiscard]] watch::Stats watch_stats() const { return watches_.stats(); }
  // Calls back when everything compacted so far is gone from the backend.
  void when_compacted(Callback<void()> done);
  // Calls back when the backend has everything applied so far.
  void when_written(Callback<void()> done);
  // Transfers leadership to `to`. Calls back when `to` leads, or after a timeout.
  void move_leader(MemberId to, LeaderTransfer::Done done);

  // ---- State

  [[nodiscard]] StateMachine& machine() { return machine_; }
  [[nodiscard]] const StateMachine& machine() const { return machine_; }
  [[nodiscard]] mvcc::Store& store() { return machine_.store(); }
  [[nodiscard]] const mvcc::Store& store() const { return machine_.store(); }
  [[nodiscard]] const Access& access() const { return machine_.access(); }
  [[nodiscard]] const membership::Members& members() const { return machine_.members(); }
  [[nodiscard]] const std::string& cluster_version() const { return machine_.cluster_version(); }
  [[nodiscard]] const Config& config() const { return config_; }
  [[nodiscard]] Index applied() const { return applied_; }
  [[nodiscard]] RaftStatus raft_status() const;
  [[nodiscard]] Position position() const override;
  [[nodiscard]] bool is_installing_snapshot() const { return installer_.is_busy(); }
  [[nodiscard]] const raft::Node& node() const override { return node_; }
  [[nodiscard]] const ReadIndexQueue& read_index_queue() const { return reads_; }
  [[nodiscard]] const Counters& counters() const { return machine_.counters(); }
  [[nodiscard]] std::size_t log_bytes() const { return node_.log_bytes(); }  // in memory
  [[nodiscard]] std::size_t proposals_pending() const { return pending_.size(); }
  [[nodiscard]] CompactionHashes& compaction_hashes() { return compaction_hashes_; }
  [[nodiscard]] BackendSize backend_size() const { return flusher_.size(); }
  void set_backend_size(BackendSize size) { flusher_.set_size(size); }
  void set_disk_space(std::uint64_t bytes) { quota_.set_disk_space(bytes); }
  void dump(std::ostream& out) const;

 private:
  // ---- Consensus
  void publish(v2store::Command node, CommandDone done) override;
  void propose_change(RequestId id, std::string change) override;
  [[nodiscard]] bool may_propose() const override;
  void step(const raft::Event& event) override { carry_out(node_.step(event)); }
  void halt(std::string sentence) override;

  // ---- replica_propose.cc
  void admit(CommandHeader header, Request request, std::string_view wire, CommandDone done);
  void admit(v2store::Command request, V2Done done);
  [[nodiscard]] Status check_anonymous(const auth::Identity& who, const Request& request) const;
  [[nodiscard]] Status has_capacity() const;
  [[nodiscard]] bool has_steady_leader() const;
  [[nodiscard]] bool may_take_forwarded() const;
  [[nodiscard]] ProposalQueue::Deadline proposal_deadline() const;
  void enqueue(Command command, CommandDone done);
  void propose_if_full();
  void propose_batch();
  void take_forwarded(raft::Message message);
  void propose_held();
  void expire_proposals();
  void fail_proposal(RequestId id, const Error& error);

  void carry_out(raft::Actions actions);
  void persist(raft::Persist batch);
  void campaign_alone();
  [[nodiscard]] bool is_backend_behind() const;
  [[nodiscard]] Status restore_snapshot(const Restored& restored);
  void ask_read_index();
  void leader_changed(const raft::SoftState& state);
  void show_rows(std::size_t from);
  void tell_watchers();

  void apply_committed();
  bool apply(const raft::Entry& entry);  // false: rows are being fetched, or the member halts
  void finish_command();
  [[nodiscard]] bool begin_command(const raft::Entry& entry);
  [[nodiscard]] bool fetch_needed_rows();
  void apply_conf_change(Index index, const raftpb::ConfChange& change);
  void halt_at(const raft::Entry& entry, const std::string& why);

  ThreadChecker thread_checker_;
  Config config_;
  BackendGate gate_;
  Ports ports_;  // its backend is the gate
  const Clock& clock_;
  Log log_;
  StateMachine machine_;
  Rng rng_;  // for ids
  raft::Node node_;
  ElectionLog elections_{node_, log_};
  LagLog lag_{node_, log_};
  RequestIds ids_;
  Ticks ticks_;
  Core core_;

  PendingCommands pending_;
  ProposalQueue proposals_;
  RequestId last_proposed_;
  HeldProposals held_;
  Batching batching_;

  ReadIndexQueue reads_;
  ReadPins pins_;
  StateReader reader_;
  CompactionHashes compaction_hashes_;
  KvHasher hasher_;
  WatchHistory watch_history_;
  watch::Hub watches_;

  BackendFlusher flusher_;
  Quota quota_;
  LeaseCoordinator leases_;
  V2Expiry v2_expiry_;
  MemberChanges changes_;
  LeaderTransfer transfers_;
  Publication publication_;
  CorruptionChecker corruption_checker_;
  HistoryCheck history_check_;
  StartGuard start_guard_;
  SnapshotInstaller installer_;

  std::deque<raft::Entry> to_apply_;              // committed
  std::optional<CommandInProgress> in_progress_;  // of the first entry of to_apply_
  bool is_stalled_ = false;                       // in_progress_ waits for rows
  bool is_applying_ = false;
  Index applied_;
  bool is_serving_ = false;
  bool is_stopped_ = false;
  bool is_halted_ = false;
};

}  // namespace quorate::replica
