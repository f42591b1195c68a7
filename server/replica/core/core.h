// What the parts of a replica share: its settings, its state, and the parts that all others call.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "common/clock.h"
#include "common/log/log.h"
#include "common/thread_checker.h"
#include "server/raft/node.h"
#include "server/replica/apply/state_machine.h"
#include "server/replica/base/config.h"
#include "server/replica/propose/pending.h"
#include "server/replica/propose/request_ids.h"

namespace quorate::replica {

class Consensus;
class Proposer;
class Reads;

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

// Whether the member serves, was stopped, or has halted. None of the three is ever undone.
class Lifecycle {
 public:
  explicit Lifecycle(TaskPort& tasks) : tasks_{tasks} {}

  void begin_serving() { is_serving_ = true; }
  // New requests fail from now on.
  void stop() { is_stopped_ = true; }
  // Takes this member out of service for good. See TaskPort::halt().
  void halt(const std::string& message) {
    if (!std::exchange(is_halted_, true)) tasks_.halt(message);
  }
  void halt_corrupt(const std::string& message) {
    if (!std::exchange(is_halted_, true)) tasks_.halt_corrupt(message);
  }

  [[nodiscard]] bool is_serving() const { return is_serving_; }
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }
  [[nodiscard]] bool is_halted() const { return is_halted_; }

 private:
  TaskPort& tasks_;
  bool is_serving_ = false;
  bool is_stopped_ = false;
  bool is_halted_ = false;
};

// Where a conf change that has reached the leader comes from.
struct ChangeOrigin {
  MemberId member;
  bool is_pinned = false;     // see propose/pin.h
  bool waives_check = false;  // see propose/change_refusal.h
};

// The requests to change the members that wait on this member. members/ implements it.
class MemberRequests {
 public:
  virtual ~MemberRequests() = default;
  // The caller has gone. A change that still waits for its roll call fails here. Returns the id
  // under which the change was proposed, or `call` if there is no such proposal.
  [[nodiscard]] virtual RequestId withdraw(RequestId call) = 0;
  // True while a caller waits here for the change with this id.
  [[nodiscard]] virtual bool is_awaited(RequestId id) const = 0;
  // The change with this id was applied or refused; nothing happens if nobody waits for it here.
  virtual void respond(RequestId id, const Status& status) = 0;
  // Takes a serialized raftpb.ConfChange, to append it in this term or never. Requires: this member
  // is the leader.
  virtual void submit(SharedBytes change, const ChangeOrigin& origin) = 0;
};

// The replica owns everything referenced here. The parts call each other in circles, so some of
// them are built after their users: a constructor must not call `consensus`, `proposer` or `reads`.
struct Core {
  const Config& config;
  const Clock& clock;
  const Log& log;
  const Ticks& ticks;
  ThreadChecker& thread;
  Lifecycle& lifecycle;
  RequestIds& ids;
  StateMachine& state;
  Consensus& consensus;
  Proposer& proposer;
  Reads& reads;
};

}  // namespace quorate::replica
