#include "server/wiring/tasks/archiver.h"

#include <limits>
#include <vector>

namespace quorate {
namespace {

using Blocks = std::vector<std::shared_ptr<const backup::EncodedBlock>>;

// The WAL may share the disk, and a long sync would hold up its writes.
constexpr std::size_t kBytesPerSync = std::size_t{8} << 20;
constexpr std::chrono::seconds kBackendTimeout{1};
// A change that waits this long means that the disk stalls. The docs name the same age for
// alerts.
constexpr std::chrono::seconds kStalledAfter{30};

bool has_changes(const backup::EncodedBlock& block) {
  return backup::has_changes(std::string_view{block.bytes}.substr(backup::kBlockHeadBytes));
}

Status write_blocks(backup::ArchiveWriter& writer, const Blocks& blocks, bool syncs) {
  for (const auto& block : blocks) {
    if (Status appended = writer.append(*block); !appended) return appended;
  }
  return syncs ? writer.sync() : Status{};
}

}  // namespace

Archiver::Archiver(backup::StartId start, std::size_t unsynced_bytes_max, metrics::Backup& metrics,
                   Executor& executor, const Clock& clock, Log log)
    : start_{start},
      unsynced_bytes_max_{unsynced_bytes_max},
      metrics_{metrics},
      executor_{executor},
      clock_{clock},
      log_{std::move(log)},
      restorable_at_{clock.now()} {}

Archiver::~Archiver() {
  thread_.stop();
  if (!writer_) return;
  // The writer skips the blocks that it has already written.
  Blocks blocks;
  for (const Unsynced& each : unsynced_) blocks.push_back(each.block);
  if (const Status written = write_blocks(*writer_, blocks, true); !written) {
    log_.error("failed to archive the last changes", {{"error", written.error().message}});
    return;
  }
  for (Held& each : held_) each.call();
}

void Archiver::begin(std::unique_ptr<backup::ArchiveWriter> writer,
                     std::optional<std::chrono::nanoseconds> close_interval) {
  ENSURE(!writer_);
  close_interval_ = close_interval;
  writer_ = std::move(writer);
  run_ = writer_->run();
  times_.continue_from(writer_->found_time());
  send();
}

void Archiver::close(const Error& error) {
  snapshot_.reset();  // also one that was finished after the writer had failed
  if (!writer_) return;
  // Closing a file may wait for the disk.
  thread_.post([writer = std::move(writer_)]() mutable { writer.reset(); });
  if (!std::exchange(has_gap_, true)) metrics_.archive_gaps.add();
  is_failing_ = true;
  failure_ = error.message;
  written_ = 0;
  run_.reset();
  restorable_at_.reset();
  restorable_revision_ = {};
  show_age();
  release();
}

void Archiver::note_snapshot(Index index) {
  snapshot_ = index;
  if (is_whole()) has_gap_ = false;
  if (writer_) thread_.post([writer = writer_.get()] { writer->end_segment(); });
}

std::string Archiver::failure() const {
  if (is_failing_) return failure_;
  if (is_dropping_ ||
      (!unsynced_.empty() && clock_.now() - unsynced_.front().made > kStalledAfter)) {
    return "the archive is falling behind, because its disk is slow or has stalled";
  }
  return has_gap_ ? "the archive has a gap, and waits for the next snapshot" : "";
}

void Archiver::show_age() {
  metrics_.archive_age.set(
      restorable_at_ ? std::chrono::duration<double>(clock_.now() - *restorable_at_).count()
                     : std::numeric_limits<double>::infinity());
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
    if (is_archived && is_whole()) {
      restorable_at_ = now;
      restorable_revision_ = settled->revision;
    }
    // After close(), only a block shows that the next writer works.
    if (!is_archived || is_failing_ || settled->time != Clock::Wall{}) {
      replica::BackendBatch nothing;
      nothing.after = nothing.applied = settled->index;
      nothing.revision = settled->revision;
      nothing.time = settled->time;
      add(nothing);
    }
  }
  show_age();
  is_sync_due_ = true;
  send();
}

void Archiver::write(const replica::BackendBatch& batch) {
  if (batch.after < batch.applied) add(batch);
  if (!is_failing_) send();
}

void Archiver::add(const replica::BackendBatch& batch) {
  if (unsynced_bytes_ >= unsynced_bytes_max_ && !std::exchange(is_dropping_, true)) {
    log_.error("the archive is too far behind, and drops changes until it has caught up",
               {{"first-lost-index", batch.after.next().value()}});
  }
  if (is_dropping_) return;
  const auto [time, timing] = times_.next(batch, clock_.wall());
  auto block =
      std::make_shared<backup::EncodedBlock>(backup::encode_block(batch, time, start_, timing));
  unsynced_bytes_ += block->bytes.capacity();
  unsynced_.push_back({std::move(block), clock_.now()});
  ++added_;
}

void Archiver::when_written(Callback<void()> call) {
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

// Only at a tick. The empty blocks of an idle member cause no close, and so no series of files.
bool Archiver::is_close_due() const {
  return close_interval_ && has_unclosed_changes_ && is_sync_due_ && clock_.now() >= close_at_;
}

void Archiver::send() {
  if (!writer_ || is_busy_ || (unsynced_.empty() && !is_close_due())) return;
  const bool syncs = is_sync_due_ || is_failing_ || unsynced_bytes_ >= kBytesPerSync;
  if (written_ == unsynced_.size() && !syncs) return;
  Blocks blocks;
  for (std::size_t at = written_; at < unsynced_.size(); ++at) {
    blocks.push_back(unsynced_[at].block);
    if (close_interval_ && !has_unclosed_changes_)
      has_unclosed_changes_ = has_changes(*blocks.back());
  }
  const bool closes = is_close_due();
  if (closes) {
    has_unclosed_changes_ = false;
    close_at_ = clock_.now() + close_interval_.value();
  }
  is_busy_ = true;
  is_sync_due_ = false;
  thread_.post([this, writer = writer_.get(), blocks = std::move(blocks), syncs, closes] {
    Status status = write_blocks(*writer, blocks, syncs && !closes);
    if (status && closes) status = writer->close_segment();
    executor_.post([this, status, count = blocks.size(), syncs, run = writer->run()] {
      sent(status, count, syncs, run);
    });
  });
}

void Archiver::sent(const Status& status, std::size_t count, bool is_synced,
                    const std::optional<backup::ArchiveRun>& run) {
  is_busy_ = false;
  if (!writer_) return;
  if (!status && status.error().code == Code::aborted) return close(status.error());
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
  metrics_.failures.add();
  if (!std::exchange(is_failing_, true)) {
    log_.error("the archive cannot be written; its changes wait in memory",
               {{"error", error.message}, {"limit-bytes", unsynced_bytes_max_}});
  }
  release();
}

void Archiver::synced(const std::optional<backup::ArchiveRun>& run) {
  if (std::exchange(is_failing_, false)) log_.info("writes to the archive have resumed");
  if (run && run_ && run->since != run_->since) {
    if (!needs_snapshot() && !std::exchange(has_gap_, true)) metrics_.archive_gaps.add();
    log_.warn(
        "the archive has a gap; it goes on from the next snapshot",
        {{"last-index-before", run_->end.value()}, {"last-index-in-gap", run->since.value()}});
  }
  run_ = run;
  if (is_whole()) has_gap_ = false;
  for (; written_ > 0; --written_) {
    if (!needs_snapshot()) {
      restorable_at_ = std::max(restorable_at_, std::optional{unsynced_.front().made});
      restorable_revision_ = unsynced_.front().block->head.end.revision;
    }
    unsynced_bytes_ -= unsynced_.front().block->bytes.capacity();
    unsynced_.pop_front();
  }
  if (unsynced_.empty()) is_dropping_ = false;
}

}  // namespace quorate
