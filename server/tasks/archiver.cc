#include "server/tasks/archiver.h"

#include <vector>

namespace quorate {
namespace {

using Blocks = std::vector<std::shared_ptr<const backup::EncodedBlock>>;

constexpr std::size_t kUnsyncedBytesMax = std::size_t{128} << 20;
// The log may share the disk, and a long sync would hold up its writes.
constexpr std::size_t kBytesPerSync = std::size_t{8} << 20;
constexpr std::chrono::seconds kBackendTimeout{1};
// An idle member writes an empty block this often, to show how long its last state lasted.
constexpr std::chrono::seconds kIdleInterval{5};

Status write_blocks(backup::ArchiveWriter& writer, const Blocks& blocks, bool syncs) {
  for (const auto& block : blocks) {
    if (Status appended = writer.append(*block); !appended) return appended;
  }
  return syncs ? writer.sync() : Status{};
}

}  // namespace

Archiver::Archiver(replica::BackendPort& backend, metrics::Backup& metrics, Executor& executor,
                   const Clock& clock, Log log)
    : backend_{backend},
      metrics_{metrics},
      executor_{executor},
      clock_{clock},
      log_{std::move(log)},
      last_added_{clock.now()},
      restorable_at_{clock.now()} {}

Archiver::~Archiver() {
  thread_.stop();
  if (!writer_) return;
  // The writer skips the blocks that it has already written.
  Blocks blocks;
  for (const Unsynced& each : unsynced_) blocks.push_back(each.block);
  if (const Status written = write_blocks(*writer_, blocks, true); !written) {
    log_.error("the last changes could not be archived", {{"error", written.error().message}});
    return;
  }
  for (Held& each : held_) each.call();
}

void Archiver::begin(std::unique_ptr<backup::ArchiveWriter> writer) {
  ENSURE(!writer_);
  writer_ = std::move(writer);
  run_ = writer_->run();
  send();
}

void Archiver::note_snapshot(Index index) {
  snapshot_ = index;
  if (writer_) thread_.post([this] { writer_->end_segment(); });
}

void Archiver::note_loss(const Error& error) {
  if (needs_snapshot()) return;
  snapshot_.reset();
  metrics_.archive_gaps.add();
  log_.warn("the archive has a gap; it goes on from the next snapshot", {{"error", error.message}});
}

bool Archiver::needs_snapshot() const {
  return run_ && !is_failing_ && (!snapshot_ || *snapshot_ < run_->since);
}

void Archiver::tick(const std::optional<backup::Point>& settled) {
  const Clock::Steady now = clock_.now();
  if (!held_.empty() && now - held_.front().since >= kBackendTimeout) is_overdue_ = true;
  release();

  if (settled && unsynced_.empty() && writer_) {
    const bool is_archived = run_ && run_->end == settled->index;
    if (is_archived && !needs_snapshot()) {
      restorable_at_ = now;
      restorable_revision_ = settled->revision;
    }
    if (!is_archived || now - last_added_ >= kIdleInterval) {
      replica::BackendBatch nothing;
      nothing.after = nothing.applied = settled->index;
      nothing.revision = settled->revision;
      add(nothing);
    }
  }
  metrics_.archive_age.set(std::chrono::duration<double>(now - restorable_at_).count());
  is_sync_due_ = true;
  send();
}

void Archiver::write(replica::BackendBatch batch,
                     Callback<void(const replica::BackendWritten&)> written) {
  if (batch.after < batch.applied) add(batch);
  hold([this, batch = std::move(batch), written = std::move(written)]() mutable {
    backend_.write(std::move(batch), std::move(written));
  });
  if (!is_failing_) send();
}

void Archiver::drop(mvcc::RowSet rows, Callback<void(const replica::BackendWritten&)> done) {
  hold([this, rows = std::move(rows), done = std::move(done)]() mutable {
    backend_.drop(std::move(rows), std::move(done));
  });
}

void Archiver::read(std::vector<RowNumber> rows, RowsRead done) {
  backend_.read(std::move(rows), std::move(done));
}

void Archiver::read_resident(std::span<const RowNumber> numbers, std::span<mvcc::RowPtr> rows,
                             std::size_t bytes_max) {
  backend_.read_resident(numbers, rows, bytes_max);
}

void Archiver::scan(const replica::HistoryPart& part, RowsRead done) {
  backend_.scan(part, std::move(done));
}

void Archiver::locate(Revision main, Callback<void(Result<RowNumber>)> done) {
  backend_.locate(main, std::move(done));
}

void Archiver::add(const replica::BackendBatch& batch) {
  if (unsynced_bytes_ >= kUnsyncedBytesMax && !std::exchange(is_dropping_, true)) {
    log_.error("the archive is too far behind, and loses changes until it has caught up",
               {{"first-lost-index", batch.after.next().value()}});
  }
  if (is_dropping_) return;
  auto block = std::make_shared<backup::EncodedBlock>(backup::encode_block(batch, clock_.wall()));
  unsynced_bytes_ += block->bytes.capacity();
  last_added_ = clock_.now();
  unsynced_.push_back({std::move(block), last_added_});
  ++added_;
}

void Archiver::hold(Callback<void()> call) {
  held_.push_back({added_, clock_.now(), std::move(call)});
  release();
}

void Archiver::release() {
  const std::uint64_t written = added_ - unsynced_.size() + written_;
  while (!held_.empty() && (is_overdue_ || is_failing_ || held_.front().blocks <= written)) {
    Callback<void()> call = std::move(held_.front().call);
    held_.pop_front();
    call();
  }
}

void Archiver::send() {
  if (!writer_ || is_busy_ || unsynced_.empty()) return;
  const bool syncs = is_sync_due_ || is_failing_ || unsynced_bytes_ >= kBytesPerSync;
  if (written_ == unsynced_.size() && !syncs) return;
  Blocks blocks;
  for (std::size_t at = written_; at < unsynced_.size(); ++at)
    blocks.push_back(unsynced_[at].block);
  is_busy_ = true;
  is_sync_due_ = false;
  thread_.post([this, blocks = std::move(blocks), syncs] {
    const Status status = write_blocks(*writer_, blocks, syncs);
    executor_.post([this, status, count = blocks.size(), syncs, run = writer_->run()] {
      sent(status, count, syncs, run);
    });
  });
}

void Archiver::sent(const Status& status, std::size_t count, bool is_synced,
                    const std::optional<backup::ArchiveRun>& run) {
  is_busy_ = false;
  if (!status) return failed(status.error());
  written_ += count;
  if (written_ == unsynced_.size()) is_overdue_ = false;
  if (is_synced) synced(run);
  release();
  send();
}

void Archiver::failed(const Error& error) {
  written_ = 0;
  failure_ = "the archive cannot be written: " + error.message;
  if (!std::exchange(is_failing_, true)) {
    metrics_.failures.add();
    log_.error("the archive cannot be written; its changes wait in memory",
               {{"error", error.message}, {"limit-bytes", kUnsyncedBytesMax}});
  }
  release();
}

void Archiver::synced(const std::optional<backup::ArchiveRun>& run) {
  if (std::exchange(is_failing_, false)) log_.info("the archive is written again");
  if (run && run_ && run->since != run_->since) {
    // The check of the files may have seen this gap first.
    if (!needs_snapshot()) metrics_.archive_gaps.add();
    log_.warn(
        "the archive has a gap; it goes on from the next snapshot",
        {{"last-index-before", run_->end.value()}, {"last-index-in-gap", run->since.value()}});
  }
  run_ = run;
  for (; written_ > 0; --written_) {
    if (!needs_snapshot()) {
      restorable_at_ = std::max(restorable_at_, unsynced_.front().made);
      restorable_revision_ = unsynced_.front().block->head.end.revision;
    }
    unsynced_bytes_ -= unsynced_.front().block->bytes.capacity();
    unsynced_.pop_front();
  }
  if (unsynced_.empty()) is_dropping_ = false;
}

}  // namespace quorate
