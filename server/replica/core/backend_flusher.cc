#include "server/replica/core/backend_flusher.h"

#include <algorithm>
#include <utility>

#include "common/ensure.h"
#include "server/replica/apply/conf_state_json.h"
#include "server/replica/core/consensus.h"

namespace quorate::replica {
namespace {

constexpr std::size_t kRowsPerWrite = 2000;
constexpr std::size_t kBytesPerWrite = std::size_t{4} << 20;
// Entries that changed nothing are recorded as applied after this many ticks at the latest.
constexpr std::uint64_t kTicksPerQuietWrite = 50;
// A transaction rewrites up to a thousand v2 events, and each changed node once, however often it
// changed. No request reads those from the backend. So a v2 store with this many bytes of changes
// is written less often.
constexpr std::size_t kBusyTreeBytes = std::size_t{64} << 10;
constexpr std::uint64_t kTicksPerBusyTreeWrite = 10;
}  // namespace

BackendFlusher::BackendFlusher(const Core& core, const Ports& ports, ReadPins& pins,
                               CompactionHashes& hashes)
    : core_{core},
      wal_{ports.log},
      backend_{ports.backend},
      compaction_{core.state.store(),
                  hashes,
                  ports.index,
                  pins,
                  ports.tasks,
                  [this](mvcc::RowSet rows, Callback<void()> done) {
                    drop_rows(std::move(rows), std::move(done));
                  },
                  [this](Revision at) { compacted(at); },
                  core.clock,
                  core.state.counters()} {}

// A transaction costs as much as a hundred rows, and the log already makes the rows durable. So
// rows wait for the next tick, or until there are many. Entries that changed nothing, such as
// repeated attempts to take a lock, wait longer. But they too need a write, because the log is kept
// until the backend records them as applied.
void BackendFlusher::end_turn() {
  const StateMachine& state = core_.state;
  const BackendBatch& batch = core_.state.batch();
  const std::uint64_t now = core_.ticks.now();
  const bool is_long = batch.log_bytes >= kBytesPerWrite ||
                       (batch.log_bytes > 0 && now - written_tick_ >= kTicksPerQuietWrite);
  if (!state.has_changes() && !is_long) return;
  const bool is_only_busy_tree =
      batch.is_empty() && state.v2_store().changed_bytes() >= kBusyTreeBytes;
  const std::uint64_t pause = is_only_busy_tree ? kTicksPerBusyTreeWrite : 1;
  const bool is_due = is_long || now - written_tick_ >= pause ||
                      batch.rows.size() >= kRowsPerWrite ||
                      core_.state.store().cache().unflushed_bytes() >= kBytesPerWrite;
  if (!is_due) return;
  write([] {});
}

void BackendFlusher::write(Callback<void()> written) {
  written_tick_ = core_.ticks.now();
  BackendBatch batch = core_.state.take_batch();
  ENSURE(batch.after <= batch.applied);
  const std::size_t v2_store_bytes = batch.v2_store.bytes;
  v2_store_bytes_unwritten_ += v2_store_bytes;
  const std::size_t log_bytes = batch.log_bytes;
  log_bytes_unwritten_ += log_bytes;
  backend_.write(std::move(batch), [this, v2_store_bytes, log_bytes, written = std::move(written)](
                                       const BackendWritten& done) mutable {
    v2_store_bytes_unwritten_ -= v2_store_bytes;
    log_bytes_unwritten_ -= log_bytes;
    advanced(done);
    written();
  });
}

std::size_t BackendFlusher::unflushed_bytes() const {
  const StateMachine& state = core_.state;
  return state.store().unflushed_bytes() + state.v2_store().changed_bytes() +
         v2_store_bytes_unwritten_;
}

void BackendFlusher::advanced(const BackendWritten& written) {
  // The log is released up to here, so a larger index would lose entries.
  ENSURE(written.durable <= core_.state.batch().applied);
  core_.state.store().flushed(written.last_row);
  size_ = written.size;
  trim_log();
  // The entries in memory must survive a restart too.
  const raft::Node& node = core_.consensus.node();
  const Index start = node.first_index().prev();
  wal_.keep_after(node.stored_start() < start ? std::optional{node.stored_start()} : std::nullopt);
  wal_.release(is_alone() ? written.durable : std::min(written.durable, start));
}

void BackendFlusher::when_written(Callback<void()> done) {
  write(std::move(done));
}

// Applied entries are kept only for followers that lag: the newest in memory, and the others on the
// disk, while that has space.
void BackendFlusher::trim_log() {
  const raft::Node& node = core_.consensus.node();
  const Index needed = before_needed_entries();
  const Index start = std::max(node.first_index().prev(), start_in_memory(needed));
  const bool has_space = wal_.has_space_to_keep();
  const Index stored = std::max(node.stored_start(), has_space ? std::min(needed, start) : start);
  if (!has_space && node.stored_start() <= needed && needed < stored) {
    core_.log.warn("the disk has no space for the entries that a member lacks; it gets a snapshot");
  }
  if (start >= node.first_index() || stored > node.stored_start()) {
    core_.consensus.step(raft::Compacted{start, stored});
  }
}

// Trims in large steps, because each trim walks over the dropped entries. 0: no step is due.
Index BackendFlusher::start_in_memory(Index needed) const {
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

// Returns the index before the first entry that an active follower needs. Such a follower lags
// briefly, or is receiving a snapshot. Without its next entries it would need another snapshot.
Index BackendFlusher::before_needed_entries() {
  const raft::Node& node = core_.consensus.node();
  Index before = node.applied_index();
  for (const auto& peer : node.progress()) {
    const bool gets_snapshot = peer.state == raft::ProgressState::snapshot;
    if (is_there(peer)) before = std::min(before, gets_snapshot ? peer.next.prev() : peer.match);
  }
  return before;
}

// Raft clears every follower's mark of activity once in each election timeout. That moment must not
// cost a follower the snapshot that it has just received, which may have taken minutes.
bool BackendFlusher::is_there(const raft::Node::PeerProgress& peer) {
  const std::uint64_t now = core_.ticks.now();
  const bool is_active = peer.state != raft::ProgressState::probe || peer.recently_active;
  if (peer.state == raft::ProgressState::snapshot) catching_up_[peer.id] = now;
  const auto known = catching_up_.find(peer.id);
  if (known == catching_up_.end()) return is_active;
  if (is_active) known->second = now;
  const bool is_gone = now - known->second > 2 * std::uint64_t{core_.config.raft.election_ticks};
  if (is_gone || peer.match >= core_.consensus.node().applied_index()) catching_up_.erase(known);
  return !is_gone;
}

// ---- Compaction

void BackendFlusher::drop_rows(mvcc::RowSet rows, Callback<void()> done) {
  if (rows.is_empty()) return done();
  core_.state.counters().rows_compacted += rows.size();
  // Write the pending batch first. It may hold some of these rows, and it records the compaction. A
  // backend that lacked the rows without that record would give its history a different hash.
  if (core_.state.has_changes()) write([] {});
  backend_.drop(std::move(rows),
                [this, done = std::move(done)](const BackendWritten& written) mutable {
                  advanced(written);
                  done();
                });
}

void BackendFlusher::compacted(Revision at) {
  core_.state.change_bucket(Bucket::meta, "finishedCompactRev", encode_revision(at));
  core_.state.counters().last_compaction =
      std::chrono::floor<std::chrono::seconds>(core_.clock.wall().time_since_epoch());
  core_.log.info("finished scheduled compaction", {{"compact-revision", at.value()}});
  if (compaction_.has_next()) return;
  // The waiters are called once the backend no longer holds the rows.
  auto waiters = std::exchange(compaction_waiters_, {});
  write([waiters = std::move(waiters)]() mutable {
    for (auto& waiter : waiters) waiter();
  });
}

}  // namespace quorate::replica
