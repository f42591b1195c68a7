#include "server/replica/storage/backend_flusher.h"

#include <algorithm>
#include <utility>

#include "server/replica/apply/conf_state_json.h"

namespace quorate::replica {
namespace {

constexpr std::size_t kRowsPerWrite = 2000;
constexpr std::size_t kBytesPerWrite = std::size_t{4} << 20;
// So long it may take until the file says that entries without an effect were applied.
constexpr std::uint64_t kTicksPerQuietWrite = 50;
// A transaction rewrites up to a thousand events of version 2, and each changed node once, however
// often it changed. No request reads those from the file. So a tree with this much of changes is
// written less often.
constexpr std::size_t kBusyTreeBytes = std::size_t{64} << 10;
constexpr std::uint64_t kTicksPerBusyTreeWrite = 10;
}  // namespace

BackendFlusher::BackendFlusher(const Core& core, const Ports& ports, ReadPins& pins,
                               CompactionHashes& hashes)
    : core_{core},
      log_file_{ports.log},
      file_{ports.backend},
      compaction_{core.machine.store(),
                  hashes,
                  pins,
                  ports.tasks,
                  [this](mvcc::RowSet rows, Callback<void()> done) {
                    drop_rows(std::move(rows), std::move(done));
                  },
                  [this](Revision at) { compacted(at); }} {}

// A transaction costs as much as a hundred of its rows, and the log already has what the rows say:
// they wait for the next tick, or until they are many. Entries that changed nothing (a lock that is
// asked for again and again) wait until they are many: the log is kept for as long as the file does
// not say that they were applied.
void BackendFlusher::end_turn() {
  const StateMachine& machine = core_.machine;
  const BackendBatch& batch = core_.machine.batch();
  const std::uint64_t now = core_.ticks.now();
  const bool is_long = batch.log_bytes >= kBytesPerWrite ||
                       (batch.log_bytes > 0 && now - written_tick_ >= kTicksPerQuietWrite);
  if (!machine.has_changes() && !is_long) return;
  const bool is_only_busy_tree =
      batch.is_empty() && machine.v2_store().changed_bytes() >= kBusyTreeBytes;
  const std::uint64_t pause = is_only_busy_tree ? kTicksPerBusyTreeWrite : 1;
  const bool is_due = is_long || now - written_tick_ >= pause ||
                      batch.rows.size() >= kRowsPerWrite ||
                      core_.machine.store().cache().unflushed_bytes() >= kBytesPerWrite;
  if (!is_due) return;
  write([] {});
}

void BackendFlusher::write(Callback<void()> written) {
  written_tick_ = core_.ticks.now();
  BackendBatch batch = core_.machine.take_batch();
  const std::size_t v2_store_bytes = batch.v2_store.bytes;
  v2_store_bytes_unwritten_ += v2_store_bytes;
  const std::size_t log_bytes = batch.log_bytes;
  log_bytes_unwritten_ += log_bytes;
  file_.write(std::move(batch), [this, v2_store_bytes, log_bytes,
                                 written = std::move(written)](const BackendWritten& done) mutable {
    v2_store_bytes_unwritten_ -= v2_store_bytes;
    log_bytes_unwritten_ -= log_bytes;
    advanced(done);
    written();
  });
}

std::size_t BackendFlusher::unflushed_bytes() const {
  const StateMachine& machine = core_.machine;
  return machine.store().unflushed_bytes() + machine.v2_store().changed_bytes() +
         v2_store_bytes_unwritten_;
}

void BackendFlusher::advanced(const BackendWritten& written) {
  core_.machine.store().cache().flushed(written.last_row);
  size_ = written.size;
  trim_log();
  // What followers may still need must be there after a restart too.
  const Index needed = core_.consensus.node().first_index();
  log_file_.release(is_alone() ? written.durable : std::min(written.durable, needed.prev()));
}

void BackendFlusher::when_written(Callback<void()> done) {
  write(std::move(done));
}

// Followers that lag are served from memory; nobody else needs entries that were applied.
void BackendFlusher::trim_log() {
  const raft::Node& node = core_.consensus.node();
  const Index applied = node.applied_index();
  const std::uint64_t kept = is_alone() ? 0 : core_.config.catchup_entries;
  const std::size_t bytes_kept = is_alone() ? 0 : core_.config.unflushed_bytes_max / 4;
  const std::uint64_t held = applied.value() - std::min(applied, node.first_index()).value();
  // In larger steps: each costs a walk over what is dropped.
  const bool has_many = held >= kept + std::max<std::uint64_t>(kept / 4, 1000);
  const bool has_large = node.log_bytes() >= bytes_kept + core_.config.unflushed_bytes_max / 64;
  if (!has_many && !has_large) return;
  const Index oldest_by_count{applied.value() - std::min(kept, applied.value())};
  Index oldest = std::max(oldest_by_count, node.before_last_bytes(bytes_kept));
  if (node.log_bytes() < core_.config.unflushed_bytes_max) {
    oldest = std::min(oldest, before_needed_entries());
  }
  if (oldest >= node.first_index()) {
    core_.consensus.step(raft::Compacted{std::min(oldest, applied)});
  }
}

// A follower that is there lags for a moment, or goes on from the snapshot that it gets. Without
// the entries that it needs next it would have to get another one.
Index BackendFlusher::before_needed_entries() const {
  const raft::Node& node = core_.consensus.node();
  Index before = node.applied_index();
  for (const auto& peer : node.progress()) {
    const bool gets_snapshot = peer.state == raft::ProgressState::snapshot;
    const bool is_there = peer.state != raft::ProgressState::probe || peer.recently_active;
    if (is_there) before = std::min(before, gets_snapshot ? peer.next.prev() : peer.match);
  }
  return before;
}

// ---- Compaction

void BackendFlusher::drop_rows(mvcc::RowSet rows, Callback<void()> done) {
  if (rows.is_empty()) return done();
  core_.machine.counters().rows_compacted += rows.size();
  // What is there to write may hold some of them, and says that they were compacted: a file that
  // lacks them without saying so would give its history another checksum.
  if (core_.machine.has_changes()) write([] {});
  file_.drop(std::move(rows),
             [this, done = std::move(done)](const BackendWritten& written) mutable {
               advanced(written);
               done();
             });
}

void BackendFlusher::compacted(Revision at) {
  core_.machine.change_bucket(Bucket::meta, "finishedCompactRev", encode_revision(at));
  core_.machine.counters().last_compaction =
      std::chrono::floor<std::chrono::seconds>(core_.clock.wall().time_since_epoch());
  core_.log.info("finished scheduled compaction", {{"compact-revision", at.value()}});
  if (compaction_.has_next()) return;
  // Whoever waits is told once the file no longer holds the rows.
  auto waiters = std::exchange(compaction_waiters_, {});
  write([waiters = std::move(waiters)]() mutable {
    for (auto& waiter : waiters) waiter();
  });
}

}  // namespace quorate::replica
