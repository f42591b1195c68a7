// What version a cluster of different members works as: that of the oldest of them. The leader says
// it, and goes on to a later one once all members have been replaced.
#pragma once

#include <optional>
#include <string>

#include "server/peers.h"
#include "server/replica/replica.h"

namespace quorate {

// Thread: main.
class ClusterVersionMonitor {
 public:
  // Both outlive it.
  ClusterVersionMonitor(replica::Replica& replica, Peers& peers)
      : replica_{replica}, peers_{peers} {}

  void tick();  // about once a second

 private:
  // Nothing while a member cannot be asked.
  [[nodiscard]] std::optional<std::string> oldest() const;

  replica::Replica& replica_;
  Peers& peers_;
  int ticks_undecided_ = 0;
};

}  // namespace quorate
