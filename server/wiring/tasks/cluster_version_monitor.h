// The leader gives a new cluster the version of its oldest member, and carries out a downgrade. It
// never raises a version that is decided: only the operator rules out a rollback to an older
// member.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "server/replica/replica.h"
#include "server/runtime/peers.h"

namespace quorate {

// Thread: main.
class ClusterVersionMonitor {
 public:
  // The arguments must outlive the monitor.
  ClusterVersionMonitor(replica::Replica& replica, Peers& peers)
      : replica_{replica}, peers_{peers} {}

  // Calls `settled` once the cluster has the version that clients should see, or after three ticks:
  // a leader of etcd may take longer.
  void when_settled(std::function<void()> settled);
  void tick();      // about once a second
  void end_turn();  // call before the replica's flush

 private:
  [[nodiscard]] bool leads() const;
  [[nodiscard]] bool is_settled() const;
  void decide();
  void propose(std::string_view version);
  void continue_downgrade();
  // The oldest version among the members. Nothing while a peer is inactive or its version is
  // unknown.
  [[nodiscard]] std::optional<std::string> oldest() const;

  replica::Replica& replica_;
  Peers& peers_;
  std::function<void()> settled_;
  int ticks_waited_ = 0;       // by settled_
  bool is_proposing_ = false;  // a first version
  bool has_failed_ = false;    // such a proposal, since the last tick
};

}  // namespace quorate
