// What the parts of a replica share, and how they get something into the log.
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
  // When a request that comes now is given up.
  [[nodiscard]] std::uint64_t deadline() const { return now_ + timeout_; }

 private:
  std::uint32_t timeout_;
  std::uint64_t now_ = 0;
};

// Calls back with what came of a request of version 2; its node is valid in the call.
using V2Done = Callback<void(Result<V2Outcome>)>;

// Thread: main.
class Consensus {
 public:
  virtual ~Consensus() = default;

  // Becomes an entry of the log at the end of the turn, or later when there is no leader.
  // `wire`: the bytes `request` was parsed from; they go into the log as they are.
  virtual void propose(auth::Identity who, Request request, std::string_view wire,
                       CommandDone done) = 0;
  virtual void propose(v2store::Command request, V2Done done) = 0;
  template <class Message>
  void propose_own(auth::Identity who, Message request, CommandDone done) {
    const std::string wire = request.SerializeAsString();
    propose(std::move(who), std::move(request), wire, std::move(done));
  }
  // Something that the cluster keeps about itself in version 2: see cluster_keys.h. It always has
  // room.
  virtual void publish(v2store::Command node, CommandDone done) = 0;
  // The same for a change of the members: a raftpb.ConfChange.
  virtual void propose_change(RequestId id, std::string change) = 0;
  // True when what is proposed now leaves with this turn.
  [[nodiscard]] virtual bool may_propose() const = 0;
  // Calls back when a read of the state as it is then is linearizable.
  virtual void confirm_read(ReadWaiter waiter) = 0;

  [[nodiscard]] virtual const raft::Node& node() const = 0;
  virtual void step(const raft::Event& event) = 0;

  [[nodiscard]] virtual Position position() const = 0;
  // As TaskPort says. This member takes no more part in the cluster.
  virtual void halt(std::string sentence) = 0;
};

// All of it outlives the parts.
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
