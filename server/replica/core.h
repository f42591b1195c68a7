// The state that the parts of a replica share, and their interface for proposing log entries.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "common/clock.h"
#include "common/log/log.h"
#include "server/raft/node.h"
#include "server/replica/apply/state_machine.h"
#include "server/replica/config.h"
#include "server/replica/propose/pending.h"
#include "server/replica/propose/request_ids.h"
#include "server/replica/read/read_index.h"

namespace quorate::replica {

// Time in heartbeat intervals since the start.
class Ticks {
 public:
  explicit Ticks(std::uint32_t timeout) : timeout_{timeout} {}
  void pass_one() { ++now_; }
  [[nodiscard]] std::uint64_t now() const { return now_; }
  // The tick at which a request that arrives now times out.
  [[nodiscard]] std::uint64_t deadline() const { return now_ + timeout_; }

 private:
  std::uint32_t timeout_;
  std::uint64_t now_ = 0;
};

// Receives the outcome of a v2 request. The node in it is valid only during the call.
using V2Done = Callback<void(Result<V2Outcome>)>;

// Thread: main.
class Consensus {
 public:
  virtual ~Consensus() = default;

  // The request becomes a log entry at the end of the turn, or later if there is no leader.
  // `wire`: the bytes `request` was parsed from; they go into the log as they are.
  virtual void propose(auth::Identity who, Request request, std::string_view wire,
                       CommandDone done) = 0;
  virtual void propose(v2store::Command request, V2Done done) = 0;
  template <class Message>
  void propose_own(auth::Identity who, Message request, CommandDone done) {
    const std::string wire = request.SerializeAsString();
    propose(std::move(who), std::move(request), wire, std::move(done));
  }
  // Proposes a write of the cluster's own nodes in the v2 store: see apply/cluster_keys.h. The
  // quota never refuses it.
  virtual void publish(v2store::Command node, CommandDone done) = 0;
  // Proposes a membership change. `change` is a serialized raftpb.ConfChange.
  virtual void propose_change(RequestId id, std::string change) = 0;
  // True if a proposal made now goes to Raft in this turn.
  [[nodiscard]] virtual bool may_propose() const = 0;
  // Calls back as soon as a read of the local state is linearizable.
  virtual void confirm_read(ReadWaiter waiter) = 0;

  [[nodiscard]] virtual const raft::Node& node() const = 0;
  virtual void step(const raft::Event& event) = 0;

  [[nodiscard]] virtual Position position() const = 0;
  // Takes this member out of service for good. See TaskPort::halt().
  virtual void halt(std::string sentence) = 0;
};

// Everything referenced here must outlive the parts of the replica.
struct Core {
  const Config& config;
  const Clock& clock;
  const Log& log;
  const Ticks& ticks;
  RequestIds& ids;
  StateMachine& machine;
  Consensus& consensus;
};

}  // namespace quorate::replica
