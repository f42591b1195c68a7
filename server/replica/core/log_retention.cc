#include "server/replica/core/log_retention.h"

#include <algorithm>
#include <chrono>
#include <optional>

#include "common/space_thresholds.h"
#include "server/replica/core/consensus.h"

namespace quorate::replica {
namespace {

constexpr std::chrono::minutes kAbsenceMax{10};
// A replay is measured in the bytes of a snapshot that would take as long. Under Kubernetes' load,
// a byte of a snapshot took 5 ns, a replayed byte 10 to 25 ns, and each entry 3 us more.
constexpr std::uint64_t kReplayCostPerByte = 4;
constexpr std::uint64_t kReplayCostPerChange = 1000;
using space_thresholds::kSpareMarginBytes;

bool is_active(const raft::Node::PeerProgress& peer) {
  return peer.state != raft::ProgressState::probe || peer.recently_active;
}

}  // namespace

void LogRetention::add(const BackendBatch& batch, std::size_t bytes) {
  const std::uint64_t entries = batch.applied.value() - batch.after.value();
  if (entries == 0) return;
  batches_.push_back({batch.applied, replay_cost_});
  written_bytes_ += bytes;
  replay_cost_ += kReplayCostPerByte * bytes +
                  kReplayCostPerChange * std::max<std::uint64_t>(entries, batch.rows.size());
}

std::uint64_t LogRetention::replay_cost_after(Index index) const {
  const auto first = std::ranges::upper_bound(batches_, index, {}, &Batch::last);
  return first == batches_.end() ? 0 : replay_cost_ - first->replay_cost_before;
}

// ---- Followers

LogRetention::Follower& LogRetention::follow(const Peer& peer) {
  Follower& follower =
      followers_.try_emplace(peer.id, Follower{peer.match, written_bytes_, core_.ticks.now()})
          .first->second;
  if (follower.match != peer.match || peer.state == raft::ProgressState::snapshot) {
    follower.match = peer.match;
    follower.bytes_at_match = written_bytes_;
  }
  return follower;
}

// Raft clears every follower's mark of activity once in each election timeout. That moment must not
// cost a follower the snapshot that it has just received, which may have taken minutes.
void LogRetention::track_followers() {
  const raft::Node& node = core_.consensus.node();
  if (node.role() != raft::Role::leader) return followers_.clear();
  const std::uint64_t now = core_.ticks.now();
  for (const Peer& peer : node.progress()) {
    Follower& follower = follow(peer);
    if (is_active(peer)) follower.active_tick = now;
    // A follower that falls silent while it catches up counts as absent, and so may need another
    // snapshot.
    const bool is_silent =
        now - follower.active_tick > 2 * std::uint64_t{core_.config.raft.election_ticks};
    follower.catches_up = (follower.catches_up || peer.state == raft::ProgressState::snapshot) &&
                          !is_silent && peer.match < node.applied_index();
  }
}

// True if the follower has taken no entry while more was written than the whole store holds, for
// example because its disk was full. Most of those entries are compacted history. The follower may
// have space for the store, but not for that history.
bool LogRetention::is_stuck(const Follower& follower, const Store& store) const {
  return written_bytes_ - follower.bytes_at_match >
         store.bytes + core_.config.unflushed_bytes_max / 4;
}

// A new leader does not know where a silent follower's log ends. It probes at its own election,
// which is right for its predecessor.
bool LogRetention::is_awaited(const Peer& peer, const Follower& follower,
                              const Store& store) const {
  const Config& config = core_.config;
  const auto* const member = core_.state.members().find(peer.id);
  const bool has_started = member != nullptr && !member->client_urls.empty();
  const auto silent_ticks = static_cast<std::int64_t>(core_.ticks.now() - follower.active_tick);
  const Index probed = peer.next.prev();
  return has_started && config.catchup_entries >= kDefaultCatchupEntries &&
         config.election_timeout * silent_ticks / config.raft.election_ticks < kAbsenceMax &&
         probed >= core_.consensus.node().stored_start() &&
         replay_cost_after(probed) < store.bytes &&
         wal_.free_bytes() > store.bytes + kSpareMarginBytes;
}

LogRetention::Needed LogRetention::find_needed(const Store& store) {
  const raft::Node& node = core_.consensus.node();
  Needed needed{node.applied_index(), node.applied_index()};
  for (const Peer& peer : node.progress()) {
    const Follower& follower = follow(peer);
    if (is_stuck(follower, store)) continue;
    if (is_active(peer) || follower.catches_up) {
      const bool gets_snapshot = peer.state == raft::ProgressState::snapshot;
      needed.by_active = std::min(needed.by_active, gets_snapshot ? peer.next.prev() : peer.match);
    } else if (is_awaited(peer, follower, store)) {
      needed.by_silent = std::min(needed.by_silent, peer.match);
    }
  }
  return needed;
}

// ---- The log

// Trims in large steps, because each trim walks over the dropped entries. 0: no step is due.
Index LogRetention::start_in_memory(Index needed) const {
  const raft::Node& node = core_.consensus.node();
  const Index applied = node.applied_index();
  const std::uint64_t kept = is_alone() ? 0 : core_.config.catchup_entries;
  const std::size_t bytes_kept = is_alone() ? 0 : core_.config.unflushed_bytes_max / 4;
  const std::uint64_t held = applied.value() - std::min(applied, node.first_index()).value();
  const bool has_many = held >= kept + std::max<std::uint64_t>(kept / 4, 1000);
  const bool has_large = node.log_bytes() >= bytes_kept + core_.config.unflushed_bytes_max / 64;
  if (!has_many && !has_large) return {};
  const Index by_count{applied.value() - std::min(kept, applied.value())};
  const Index start = std::min(applied, std::max(by_count, node.before_last_bytes(bytes_kept)));
  const std::size_t lag_bytes_max =
      core_.config.unflushed_bytes_max / (wal_.has_space_to_keep() ? 4 : 1);
  return node.log_bytes() < lag_bytes_max ? std::min(start, needed) : start;
}

void LogRetention::trim(const Store& store) {
  const raft::Node& node = core_.consensus.node();
  const Needed needed = find_needed(store);
  const Index start = std::max(node.first_index().prev(), start_in_memory(needed.by_active));
  const bool has_space = wal_.has_space_to_keep();
  const Index wanted = has_space ? std::min({needed.by_active, needed.by_silent, start}) : start;
  const Index stored = std::max(node.stored_start(), wanted);
  if (!has_space && node.stored_start() <= needed.by_active && needed.by_active < stored) {
    core_.log.warn(
        "the disk has no space for the entries that a member lacks; sending it a snapshot");
  }
  if (start >= node.first_index() || stored > node.stored_start()) {
    core_.consensus.step(raft::Compacted{start, stored});
  }
  while (!batches_.empty() && batches_.front().last <= node.stored_start()) batches_.pop_front();
}

void LogRetention::release(const Store& store) {
  trim(store);
  const raft::Node& node = core_.consensus.node();
  const Index start = node.first_index().prev();
  wal_.keep_after(node.stored_start() < start ? std::optional{node.stored_start()} : std::nullopt);
  // The entries in memory should survive a restart too, unless this member needs their space.
  const bool needs_space = store.is_short_of_space && !wal_.has_space_to_keep();
  wal_.release(is_alone() || needs_space ? store.durable : std::min(store.durable, start));
}

}  // namespace quorate::replica
