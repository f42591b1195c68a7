// One member's whole state and its one thread of decisions: requests become log entries, committed
// entries become state, state becomes answers. Pure: everything outside goes through ports.
//
//   propose() --> turn's batch --> raft::Node --> LogPort --> committed --> apply --> CommandDone
//                                                                            |
//                                                             TableBatch --> TablePort
//
// What else a member does are parts with files of their own. They propose as everybody else does:
//
//   LeaseKeeper    ends leases, renews them        MemberChanges  checks and proposes them
//   TableFeeder    the table's file, compaction    LeadTransfers  waits for the next leader
//   Quota          turns away what has no room     Publication    says that this member is there
//   Comparison     finds members that differ
#pragma once

#include <deque>
#include <functional>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/home.h"
#include "server/replica/batching.h"
#include "server/replica/compaction_hashes.h"
#include "server/replica/comparison.h"
#include "server/replica/core.h"
#include "server/replica/election_log.h"
#include "server/replica/history_sums.h"
#include "server/replica/keyspace_expiry.h"
#include "server/replica/lag_log.h"
#include "server/replica/lead_transfers.h"
#include "server/replica/lease_keeper.h"
#include "server/replica/member_changes.h"
#include "server/replica/publication.h"
#include "server/replica/quota.h"
#include "server/replica/read_index.h"
#include "server/replica/state_reader.h"
#include "server/replica/table_feeder.h"
#include "server/replica/watch_history.h"
#include "server/watch/hub.h"

namespace quorate::replica {

// Home: state thread.
class Replica final : private Consensus {
 public:
  // The ports and the clock outlive the replica. What the disk holds beside the log goes to adopt()
  // before start().
  Replica(Config config, Ports ports, raft::Restored restored, Rng rng, const Clock& clock,
          Log log);

  // ---- The owner's side

  // The whole state changes over to this one: keys, leases, members, users, roles, alarms. Watchers
  // are then told what they have missed, out of the new history. On an error nothing has changed.
  // Reads under way fail. Requires: the table's file holds this state; it is not older than ours;
  // may_adopt().
  [[nodiscard]] Status adopt(const Restored& restored);
  // No command waits for rows, and no compaction is under way.
  [[nodiscard]] bool may_adopt() const;

  // `ready` is called once: this member has applied everything and published itself.
  void start(std::function<void()> ready);
  void tick();  // once per heartbeat interval
  // Nothing here waits for a time, or sends heartbeats: some ticks may come late, and together.
  [[nodiscard]] bool is_at_rest() const;
  void receive(raft::Message message);
  // As PeerListener says.
  void unreachable(MemberId peer) { step(raft::Unreachable{peer}); }
  void snapshot_reported(MemberId peer, bool arrived) {
    step(raft::SnapshotReported{peer, arrived});
  }
  void flush();  // the turn ends: propose and write what came together
  void table_advanced(const TableWritten& written);  // more of the file is durable
  // Answers everybody who waits with "server stopped".
  void stop();

  // Runs soon, when nobody is in the middle of anything.
  void later(Callback<void()> work) { ports_.tasks.later(std::move(work)); }

  // ---- Requests

  // As Consensus says. In nobody's name unless there is one.
  void propose(Request request, std::string_view wire, CommandDone done) {
    propose(auth::Identity{}, std::move(request), wire, std::move(done));
  }
  void propose(auth::Identity who, Request request, std::string_view wire,
               CommandDone done) override;
  // It gets its id and time here.
  void propose(keyspace::Command request, KeyspaceDone done) override;
  void confirm_read(ReadWaiter waiter) override;
  [[nodiscard]] std::shared_ptr<RangeRead> make_range_read(RangeQuery query, RangeTaker& taker);
  [[nodiscard]] std::shared_ptr<HistoryRead> make_history_read(RowNumber after,
                                                               HistoryTaker& taker);
  // A transaction without writes, on the state as it is once its rows are at hand. `op` lives until
  // then.
  void read_txn(const mvcc::TxnOp& op, StateReader::TxnRead done);
  // Rows an outcome names, which compaction spares until they are there.
  void fetch_rows(const std::vector<RowNumber>& rows, Rows::Done done);
  // The lease runs for its whole time again; 0 when there is no such lease, or none any more.
  void renew_lease(LeaseId id, LeaseRenewed done);
  void look_up_lease(LeaseId id, LeaseFound done);
  [[nodiscard]] LeaseId unused_lease_id();
  // As PeerListener says.
  void sum_history(Revision at, HistorySummed done);
  // Changes of the members. Answered with all members once they are applied.
  void add_member(const std::vector<Url>& peer_urls, membership::MemberKind kind,
                  MembersChanged done);
  void remove_member(MemberId id, MembersChanged done);
  void update_member(MemberId id, std::vector<std::string> peer_urls, MembersChanged done);
  void promote_member(MemberId id, MembersChanged done);
  // What all members understand; the leader's part.
  void set_cluster_version(std::string_view version);
  // What was asked is answered at the ends of turns. `port` outlives the stream.
  [[nodiscard]] std::unique_ptr<watch::WatchStream> open_watch(watch::StreamPort& port);
  [[nodiscard]] watch::Stats watch_stats() const { return watches_.stats(); }
  // Calls back when everything compacted so far is gone from the file.
  void when_compacted(Callback<void()> done);
  // Calls back when the file has everything applied so far.
  void when_written(Callback<void()> done);
  // Hands the lead to this member; calls back when it leads.
  void move_leader(MemberId to, LeadTransfers::Done done);

  // ---- State

  [[nodiscard]] Machine& machine() { return machine_; }
  [[nodiscard]] const Machine& machine() const { return machine_; }
  [[nodiscard]] mvcc::Table& table() { return machine_.table(); }
  [[nodiscard]] const mvcc::Table& table() const { return machine_.table(); }
  [[nodiscard]] const Access& access() const { return machine_.access(); }
  [[nodiscard]] const membership::Members& members() const { return machine_.members(); }
  [[nodiscard]] const std::string& cluster_version() const { return machine_.cluster_version(); }
  [[nodiscard]] const Config& config() const { return config_; }
  [[nodiscard]] Index applied() const { return applied_; }
  [[nodiscard]] RaftStatus raft_status() const;
  [[nodiscard]] const raft::Node& node() const override { return node_; }
  [[nodiscard]] const ReadIndexQueue& read_index_queue() const { return reads_; }
  [[nodiscard]] const Counters& counters() const { return machine_.counters(); }
  [[nodiscard]] std::size_t log_bytes() const { return node_.log_bytes(); }  // in memory
  [[nodiscard]] std::size_t proposals_pending() const { return pending_.size(); }
  [[nodiscard]] CompactionHashes& compaction_hashes() { return compaction_hashes_; }
  [[nodiscard]] TableSize table_size() const { return feeder_.size(); }
  void set_table_size(TableSize size) { feeder_.set_size(size); }
  void set_disk_room(std::uint64_t bytes) { quota_.set_disk_room(bytes); }
  void dump(std::ostream& out) const;

 private:
  // ---- Consensus
  void publish(keyspace::Command node, CommandDone done) override;
  void propose_change(std::string change) override;
  [[nodiscard]] bool may_propose() const override;
  void step(const raft::Event& event) override { carry_out(node_.step(event)); }

  void carry_out(raft::Actions actions);
  void campaign_alone();
  [[nodiscard]] Status admit_stranger(const auth::Identity& who, const Request& request) const;
  [[nodiscard]] Status has_room() const;
  void employ_log();
  void propose_batch();
  void answer_dropped(const std::vector<RequestId>& proposals);
  void ask_read_index();
  void leader_changed(const raft::SoftState& state);
  void show_rows(std::size_t from);
  void tell_watchers();

  void apply_committed();
  bool apply(const raft::Entry& entry);  // false: rows are being fetched, try again then
  void finish_command();
  void begin_command(const raft::Entry& entry);
  [[nodiscard]] bool fetch_needed_rows();
  void apply_conf_change(const raft::Entry& entry);

  // The command of the first entry of to_apply_, kept while it waits for rows.
  struct InProgress {
    InProgress(PendingCommands::Entry entry, Index index)
        : pending{std::move(entry)},
          work{pending.command, index, Machine::Work::Waiting{static_cast<bool>(pending.done)}} {}
    PendingCommands::Entry pending;
    Machine::Work work;   // views into it: neither is moved
    mvcc::HeldRows held;  // that had to be fetched for it
  };

  Home home_;
  Config config_;
  Ports ports_;
  const Clock& clock_;
  Log log_;
  Machine machine_;
  Rng rng_;  // for ids
  raft::Node node_;
  ElectionLog elections_{node_, log_};
  LagLog lag_{node_, log_};
  RequestIds ids_;
  Ticks ticks_;
  Core core_;

  PendingCommands pending_;
  std::vector<raft::Proposal> proposals_;  // the next batch, or all that wait for a leader
  std::size_t proposed_bytes_ = 0;
  Batching batching_;

  ReadIndexQueue reads_;
  ReadPins pins_;
  StateReader reader_;
  CompactionHashes compaction_hashes_;
  HistorySums sums_;
  WatchHistory watch_history_;
  watch::Hub watches_;

  TableFeeder feeder_;
  Quota quota_;
  LeaseKeeper leases_;
  KeyspaceExpiry keyspace_expiry_;
  MemberChanges changes_;
  LeadTransfers transfers_;
  Publication publication_;
  Comparison comparison_;

  std::deque<raft::Entry> to_apply_;  // committed
  std::optional<InProgress> in_progress_;
  bool is_stalled_ = false;  // in_progress_ waits for rows
  bool is_applying_ = false;
  Index applied_;
  bool is_stopped_ = false;
};

}  // namespace quorate::replica
