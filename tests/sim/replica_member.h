// A member as it is in production: the whole replica, on a fake disk, network and clock.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "server/replica/replica.h"
#include "tests/sim/clients/wait_checker.h"
#include "tests/sim/machine_clock.h"
#include "tests/sim/member.h"
#include "tests/sim/raft/raft_checker.h"
#include "tests/sim/space/space_ports.h"
#include "tests/sim/storage/backend.h"
#include "tests/sim/world.h"
#include "tests/unit/auth/store_world.h"
#include "tests/unit/raft/durable_log.h"

namespace quorate::sim {

// A client's request that is under way at a member. It ends with the member's process.
class Call {
 public:
  virtual ~Call() = default;
  [[nodiscard]] virtual bool is_done() const = 0;
};

class ReplicaMember;

// Is told of every write and step of the members.
class Observer {
 public:
  virtual ~Observer() = default;
  virtual void ticks(ReplicaMember& /*member*/) {}  // before the tick
  virtual void writes(const raft::Persist& persist) = 0;
  virtual void stepped(const ReplicaMember& member) = 0;  // after one or more steps
};

class ReplicaMember final : public Member,
                            private replica::LogPort,
                            private replica::PeerPort,
                            private replica::TaskPort {
 public:
  struct Options {
    replica::Config config;
    std::vector<MemberId> initial_members;  // the initial members; empty for one that joins
    bool uses_sqlite = false;
    bool may_be_rolled_back = false;  // some of its processes know nothing of pinned proposals
    Log log{};
    Term joining_term{};
    std::optional<Volume> volume{};  // nothing: the member measures no sizes, and erases nothing
  };

  ReplicaMember(World& world, Host& host, RaftChecker& checker, Observer& observer,
                Options options);
  ~ReplicaMember() override { end_process(); }

  // ---- Member
  [[nodiscard]] MemberId id() const override { return options_.config.id; }
  void start() override;
  void crash() override;
  void tick() override;
  void hear_gone(MemberId peer) override;
  void transfer_to(MemberId heir) override;
  void set_disk_speed(const DiskSpeed& speed) override;
  [[nodiscard]] const raft::Node* node() const override;
  [[nodiscard]] Index applied_index() const override;
  [[nodiscard]] raft::HardState durable_hard_state() const override;
  [[nodiscard]] bool holds_durably(Index index, Term term) const override;

  // ---- Requires for all of these: is_up().
  [[nodiscard]] bool is_serving() const { return life_->is_ready; }  // open to clients
  [[nodiscard]] replica::Replica& replica() { return *life_->replica; }
  [[nodiscard]] const replica::Replica& replica() const { return *life_->replica; }
  // Runs `work` in a turn of the member's loop. Soon after, a flush proposes and writes everything
  // that has accumulated.
  void turn(const std::function<void()>& work);
  // Like turn(), after a delay, unless the process has ended by then.
  void later(Time delay, std::function<void()> work);
  // Runs the checkers on the member's present state. For callbacks that run within a turn.
  void show() const;
  // Keeps the call alive until it is done or the process ends.
  void keep(std::shared_ptr<Call> call) { life_->calls.push_back(std::move(call)); }

  [[nodiscard]] const Image& store() const { return backend_.image(); }
  [[nodiscard]] SnapshotPtr make_snapshot();  // as a backup does
  [[nodiscard]] WaitChecker& waits() { return life_->waits; }
  [[nodiscard]] MachineClock& clock() { return clock_; }
  [[nodiscard]] SpacePorts& space() { return space_.value(); }  // also while the member is down

 private:
  struct Life {                               // the state that ends with the process
    std::deque<Callback<void()>> log_writes;  // to be called in order
    std::deque<Callback<void()>> tasks;
    std::vector<std::shared_ptr<Call>> calls;
    std::unique_ptr<replica::Replica> replica;
    WaitChecker waits;
    std::optional<Index> kept_after;
    std::uint64_t free_bytes = 0;
    bool knows_pins = true;
    bool is_ready = false;
    bool is_flush_due = false;
  };

  // ---- LogPort, PeerPort, TaskPort
  void append(raft::Persist batch, Callback<void()> durable) override;
  void release(Index index) override;
  [[nodiscard]] std::uint64_t free_bytes() const override { return life_->free_bytes; }
  [[nodiscard]] bool has_space_to_keep() const override { return life_->free_bytes >= 1U << 30; }
  void keep_after(std::optional<Index> index) override;
  void fetch(const raft::Fetch& wanted, Fetched done) override;
  void send(std::vector<raft::Message> messages) override;
  void renew_lease(MemberId leader, LeaseId id, replica::LeaseRenewed done) override;
  void ask_hash(MemberId to, const replica::HashQuery& query, replica::KvHashed done) override;
  void probe(MemberId member, replica::Probed done) override;
  void promote_member(MemberId leader, MemberId learner, replica::MembersChanged done) override;
  void later(Callback<void()> work) override;
  void halt(const std::string& message) override;

  void send(const raft::Message& message);
  void receive(raft::Message message);
  void send_snapshot(raft::Message message);
  void receive_snapshot(const raft::Message& message, SnapshotPtr snapshot,
                        std::function<void()> arrived);

  // Sends a request to another member and waits for the response. Either may get lost.
  template <class Response>
  using CallResult = Callback<void(Result<Response>)>;
  template <class Response>
  void ask(MemberId member, std::function<void(ReplicaMember&, CallResult<Response>)> question,
           CallResult<Response> done);
  [[nodiscard]] raft::Restored restored() const;
  void flush();
  void end_process();

  World& world_;
  Host& host_;
  RaftChecker& checker_;
  Observer& observer_;
  Options options_;
  Rng rng_;
  MachineClock clock_;
  auth::SeededSecrets secrets_{1};
  auth::SimpleTokens tokens_{clock_, secrets_, std::chrono::seconds{300}};
  Disk<raft::testing::DurableLog> log_;
  Backend backend_;
  std::optional<SpacePorts> space_;
  std::unique_ptr<Life> life_;
  std::uint64_t lives_ = 0;
};

}  // namespace quorate::sim
