// A member made of a raft node, a log on a fake disk, and a state machine that is only a hash of
// all applied entries. The state is flushed now and then, as a backend would be. The log is kept
// back to the last flush.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>

#include "server/raft/node.h"
#include "tests/sim/clients/client_checker.h"
#include "tests/sim/member.h"
#include "tests/sim/raft/raft_checker.h"
#include "tests/sim/world.h"
#include "tests/unit/raft/durable_log.h"

namespace quorate::sim {

// The state machine: its applied index, and the hash of the entries up to there.
struct State {
  Index applied{};
  std::uint64_t hash = 0;
  raft::ConfState conf{};
};

// The state after this entry.
[[nodiscard]] std::uint64_t hash_after(std::uint64_t before, const raft::Entry& entry);
// The entry data of a client's write.
[[nodiscard]] SharedBytes command_of(Number request);
[[nodiscard]] std::optional<Number> request_of(const raft::Entry& entry);

class RaftMember;

// Sends requests to raft members, and is told what they do.
class RaftUser {
 public:
  virtual ~RaftUser() = default;
  virtual void applied(const RaftMember& member, const raft::Entry& entry) = 0;
  virtual void loaded_state(const RaftMember& member) = 0;  // a snapshot
  virtual void replied(const RaftMember& member, const Reply& reply) = 0;
};

class RaftMember final : public Member {
 public:
  struct Options {
    raft::Config config;
    std::vector<MemberId> initial_members;  // the initial members; empty for one that joins
    std::uint32_t flush_entries;            // average number of entries between flushes
    std::uint32_t log_entries_kept;         // at most, before the flushed index
    bool applies_late = false;              // the state machine applies with a delay
  };

  RaftMember(World& world, Host& host, RaftChecker& checker, RaftUser& user,
             const Options& options);

  [[nodiscard]] MemberId id() const override { return options_.config.id; }
  void start() override;
  void crash() override;
  void tick() override { step(raft::Tick{}); }
  void hear_gone(MemberId peer) override { step(raft::PeerGone{peer}); }
  void transfer_to(MemberId heir) override { step(raft::TransferAsked{heir}); }
  void set_disk_speed(const DiskSpeed& speed) override;

  // Requires for all of these: is_up().
  void write(Number request);
  void read(Number request);
  void change(const raft::ConfChange& change);
  // For events that may come at any time: Campaign, TransferAsked, Unreachable.
  void report(const raft::Event& event) { step(event); }

  [[nodiscard]] const raft::Node* node() const override;
  [[nodiscard]] Index applied_index() const override;
  [[nodiscard]] raft::HardState durable_hard_state() const override;
  [[nodiscard]] bool holds_durably(Index index, Term term) const override;

 private:
  struct StoreImage {
    State state;
    std::map<Index, State> received;  // snapshots; durable before raft hears of them
  };

  // The state that a crash destroys.
  struct Life {
    raft::Node node;
    State state;
    std::deque<raft::Entry> to_apply;
    std::map<Index, State> received;
    std::map<Number, bool> writes;       // proposed here, not yet applied
    std::multimap<Index, Number> reads;  // each waits until its index is applied
    std::uint64_t flushed = 0;           // entries since the last flush began
    bool is_applying = false;
  };

  // `state` is the data of a snapshot message.
  void receive(const raft::Message& message, const std::optional<State>& state);
  bool post(const raft::Message& message, std::optional<State> state);
  void step(const raft::Event& event);
  void carry_out(const raft::Actions& actions);
  void send(const raft::Message& message);
  void report_snapshot(MemberId to, bool arrived);
  void persist(const raft::Persist& persist);
  void restore_state(Index index);
  void apply_soon();
  void apply_all();
  void apply(const raft::Entry& entry);
  void apply_conf(const raft::Entry& entry);
  void serve_reads();
  void flush();
  void forget_log(Index flushed);
  // Runs the action later, unless the member has crashed by then.
  void later(Time delay, std::function<void()> action);

  World& world_;
  Host& host_;
  RaftChecker& checker_;
  RaftUser& user_;
  Options options_;
  Rng rng_;
  Disk<raft::testing::DurableLog> log_;
  Disk<StoreImage> store_;
  std::optional<Life> life_;
  std::uint64_t lives_ = 0;
};

}  // namespace quorate::sim
