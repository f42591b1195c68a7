// Sets the cluster version, which is the version of the oldest member. The leader proposes it, and
// raises it once all members have been upgraded.
#pragma once

#include <optional>
#include <string>

#include "server/peers.h"
#include "server/replica/replica.h"

namespace quorate {

// Thread: main.
class ClusterVersionMonitor {
 public:
  // The arguments must outlive the monitor.
  ClusterVersionMonitor(replica::Replica& replica, Peers& peers)
      : replica_{replica}, peers_{peers} {}

  void tick();  // about once a second

 private:
  // The oldest version among the members. Nothing while a peer is inactive or its version is
  // unknown.
  [[nodiscard]] std::optional<std::string> oldest() const;

  replica::Replica& replica_;
  Peers& peers_;
  int ticks_undecided_ = 0;
};

}  // namespace quorate
