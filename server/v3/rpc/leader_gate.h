// Limits the calls that a follower passes on to the leader at one time: renewals of leases, and
// questions about their time to live. Each takes a connection, and so a descriptor on both members.
// Without a limit, clients could take all the descriptors that the members need for Raft.
#pragma once

#include <cstddef>
#include <deque>

#include "common/callback.h"
#include "server/v3/rpc/call.h"

namespace quorate::v3 {

// Thread: main.
class LeaderGate {
 public:
  void set_limit(std::size_t calls_max) { calls_max_ = calls_max; }

  // Runs `ask` at once or from the queue, unless the call has ended by then. Each `ask` that ran
  // must be followed by one leave().
  void enter(CallPtr call, Callback<void()> ask);
  void leave();
  // Call when there is no leader: the queued calls would only fail one after the other.
  void fail_waiting(const Error& error);

 private:
  struct Waiting {
    CallPtr call;
    Callback<void()> ask;
  };
  void let_in();

  std::size_t calls_max_ = 8;
  std::size_t inside_ = 0;
  std::deque<Waiting> waiting_;  // at most RenewalWindow::kSize for each call
  bool is_letting_in_ = false;
};

}  // namespace quorate::v3
