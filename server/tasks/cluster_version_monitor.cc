#include "server/tasks/cluster_version_monitor.h"

#include <algorithm>

#include "common/version.h"

namespace quorate {
namespace {

// The leader waits this many ticks for the members' versions. If the cluster still has no version,
// the leader then sets kMinClusterVersion, which every member supports.
constexpr int kUndecidedTicks = 2;

// The next tick repeats a proposal that has failed.
constexpr auto ignore_outcome = [](const replica::Command&, const Result<replica::Applied>&) {};

}  // namespace

void ClusterVersionMonitor::tick() {
  // Until a new leader has applied the entries of earlier terms, its cluster version may be old.
  if (!replica_.state().leases().expiry().is_primary()) {
    ticks_undecided_ = 0;
  } else if (!is_decided(replica_.cluster_version())) {
    decide();
  } else if (replica_.state().downgrade().is_enabled) {
    continue_downgrade();
  }
}

// Too high a cluster version would stop the members that do not support it.
void ClusterVersionMonitor::decide() {
  // A lone member sets the version itself before it serves.
  if (replica_.state().members().size() == 1 && !replica_.position().is_serving) return;
  const auto version = oldest();
  if (version && is_decided(*version)) {
    replica_.set_cluster_version(*version, ignore_outcome);
  } else if (replica_.cluster_version().empty() && ++ticks_undecided_ > kUndecidedTicks) {
    replica_.set_cluster_version(kMinClusterVersion, ignore_outcome);
  }
}

// As in etcd: lower the version, and end the downgrade once the etcds have been replaced. A
// downgrade to 3.4 is left alone. It would stop every etcd 3.5, and 3.4 cannot apply its end.
void ClusterVersionMonitor::continue_downgrade() {
  const std::string target = replica_.state().downgrade().target;
  if (minor_of(target) < 5) return;
  if (minor_of(target) < minor_of(replica_.cluster_version())) {
    return replica_.set_cluster_version(target, ignore_outcome);
  }
  const auto others = replica_.state().members().without_level();
  const auto peers = peers_.transport().peers();
  const auto is_replaced = [&](const auto& peer) {
    return !std::ranges::binary_search(others, peer.id) ||
           (peer.active_since && minor_of(peer.version) == minor_of(target));
  };
  if (others.empty() || !std::ranges::all_of(peers, is_replaced)) return;
  replica_.proposer().propose(membershippb::DowngradeInfoSetRequest{}, {}, ignore_outcome);
}

std::optional<std::string> ClusterVersionMonitor::oldest() const {
  std::string oldest{kApiVersion};
  for (const auto& peer : peers_.transport().peers()) {
    if (!peer.active_since || peer.version.empty()) return {};
    if (!peer::is_at_least(peer.version, oldest)) oldest = peer.version;
  }
  return cluster_version_of(oldest);
}

}  // namespace quorate
