#include "server/tasks/cluster_version_monitor.h"

#include "common/version.h"

namespace quorate {
namespace {

// The leader waits this many ticks for the members' versions. If the cluster still has no version,
// the leader then sets kMinClusterVersion, which every member supports.
constexpr int kUndecidedTicks = 2;

// Clusters agree on minor versions only: "3.5.30" is "3.5.0".
std::string without_patch(std::string_view version) {
  return std::string{version.substr(0, version.find('.', version.find('.') + 1))} + ".0";
}

bool is_later(std::string_view version, std::string_view than) {
  return peer::is_at_least(version, than) && !peer::is_at_least(than, version);
}

}  // namespace

// Too high a cluster version would stop the members that do not support it, and etcd before 3.5
// never lowers it.
void ClusterVersionMonitor::tick() {
  const std::string& present = replica_.cluster_version();
  if (replica_.raft_status().role != raft::Role::leader) {
    ticks_undecided_ = 0;
    return;
  }
  const auto version = oldest();
  if (version && (present.empty() || is_later(*version, present))) {
    replica_.set_cluster_version(*version);
  } else if (!version && present.empty() && ++ticks_undecided_ > kUndecidedTicks) {
    replica_.set_cluster_version(kMinClusterVersion);
  }
}

std::optional<std::string> ClusterVersionMonitor::oldest() const {
  std::string oldest{kApiVersion};
  for (const auto& peer : peers_.transport().peers()) {
    if (!peer.active_since || peer.version.empty()) return {};
    if (is_later(oldest, peer.version)) oldest = peer.version;
  }
  return without_patch(oldest);
}

}  // namespace quorate
