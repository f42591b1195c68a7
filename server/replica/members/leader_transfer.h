// Leadership transfers that an operator or this member has requested.
#pragma once

#include <cstdint>
#include <vector>

#include "server/replica/core/core.h"

namespace quorate::replica {

// Thread: main.
class LeaderTransfer {
 public:
  using Done = Callback<void(Status)>;

  explicit LeaderTransfer(const Core& core) : core_{core} {}

  // Calls back when `to` leads, or with an error after the request timeout.
  void move_to(MemberId to, Done done);
  // On a follower: asks the leader to transfer the leadership to `to`. There is no response.
  void ask_to_move_to(MemberId to);
  // Responds to the callers whose transfer has succeeded or timed out.
  void end_turn();
  void stop(const Error& error);

 private:
  struct Waiting {
    MemberId to;
    std::uint64_t deadline_tick;
    Done done;
  };

  Core core_;
  std::vector<Waiting> waiting_;
};

}  // namespace quorate::replica
