// Handing over the lead, as operators ask for it.
#pragma once

#include <cstdint>
#include <vector>

#include "server/replica/core.h"

namespace quorate::replica {

// Thread: main.
class LeaderTransfer {
 public:
  using Done = Callback<void(Status)>;

  explicit LeaderTransfer(const Core& core) : core_{core} {}

  // Calls back when this member leads, or does not in time.
  void move_to(MemberId to, Done done);
  // Answers those whose transfer is over.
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
