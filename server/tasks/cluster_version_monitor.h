// The leader gives a new cluster the version of its oldest member, and carries out a downgrade. It
// never raises a version that is decided: only the operator closes the way back to an older member.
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
  void decide();
  void continue_downgrade();
  // The oldest version among the members. Nothing while a peer is inactive or its version is
  // unknown.
  [[nodiscard]] std::optional<std::string> oldest() const;

  replica::Replica& replica_;
  Peers& peers_;
  int ticks_undecided_ = 0;
};

}  // namespace quorate
