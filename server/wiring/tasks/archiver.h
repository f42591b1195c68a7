// Writes every batch of applied changes to one archive of --backup-continuous (archive_gate.h).
//
// If the archive's disk fails or stalls, the backend goes ahead. The changes then wait in memory up
// to a limit, and beyond the limit the archive gets a gap.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "common/log/log.h"
#include "common/sys/worker_thread.h"
#include "server/backup/archive_writer.h"
#include "server/backup/block_times.h"
#include "server/metrics/storage_metrics.h"

namespace quorate {

// Thread: main. A worker thread does all file access.
class Archiver {
 public:
  // The referenced arguments must outlive this archiver.
  Archiver(backup::StartId start, std::size_t unsynced_bytes_max, metrics::Backup& metrics,
           Executor& executor, const Clock& clock, Log log);
  ~Archiver();  // writes and syncs the blocks that wait

  // Batches wait in memory until this call. Requires: neither is_open() nor is_busy().
  // With `close_interval`, a segment that holds changes is closed that often.
  void begin(std::unique_ptr<backup::ArchiveWriter> writer,
             std::optional<std::chrono::nanoseconds> close_interval = {});
  // Gives up the writer, because its files are not as it left them. The archive then needs another
  // begin() and a new snapshot. The archiver also closes itself if the writer notices that.
  void close(const Error& error);
  [[nodiscard]] bool is_open() const { return writer_ != nullptr; }
  [[nodiscard]] bool is_writable() const { return is_open() && !is_failing_; }
  [[nodiscard]] bool is_busy() const { return is_busy_; }
  // The newest part without a gap, as of the last sync.
  [[nodiscard]] const std::optional<backup::ArchiveRun>& run() const { return run_; }
  // The backup directory has a snapshot at this index.
  void note_snapshot(Index index);
  // True if the archive's newest part has no snapshot to start from.
  [[nodiscard]] bool needs_snapshot() const;
  // True if the files, as they were written, restore the newest synced state.
  [[nodiscard]] bool is_whole() const { return run_ && !is_failing_ && !needs_snapshot(); }
  // The newest revision that was synced while the archive had a snapshot to start from. 0 until the
  // first sync after begin().
  [[nodiscard]] Revision restorable_revision() const { return restorable_revision_; }
  // False while a batch with an entry up to `index` waits for its sync.
  [[nodiscard]] bool has_synced(Index index) const {
    return unsynced_.empty() || unsynced_.front().block->head.after >= index;
  }
  // Why the archive does not keep up with the member. Empty while it does.
  [[nodiscard]] std::string failure() const;
  // Empty unless the last write has failed.
  [[nodiscard]] std::string write_error() const { return is_failing_ ? failure_ : ""; }

  // Call about every second. `settled` is the member's state, if the member has a leader and has
  // passed everything that is committed to write(). Its time is 0, or one at which the cluster had
  // nothing newer. An empty block records such a time, to show how long the last state lasted.
  void tick(const std::optional<backup::Point>& settled);

  void write(const replica::BackendBatch& batch);
  // Calls back once the file has all batches so far, or the backend must not wait for it any more.
  // The calls keep their order.
  void when_written(Callback<void()> call);

 private:
  struct Unsynced {
    std::shared_ptr<const backup::EncodedBlock> block;  // shared with the file's thread
    Clock::Steady made;
  };
  // A call to the backend that waits until the archive has written a total of `blocks` blocks.
  struct Held {
    std::uint64_t blocks = 0;
    Clock::Steady since;
    Callback<void()> call;
  };

  void add(const replica::BackendBatch& batch);
  void release();
  [[nodiscard]] bool is_close_due() const;
  void send();
  void sent(const Status& status, std::size_t count, bool is_synced,
            const std::optional<backup::ArchiveRun>& run);
  void show_age();
  void failed(const Error& error);
  void synced(const std::optional<backup::ArchiveRun>& run);

  backup::StartId start_;
  std::size_t unsynced_bytes_max_;
  metrics::Backup& metrics_;
  Executor& executor_;
  const Clock& clock_;
  Log log_;

  std::deque<Unsynced> unsynced_;
  std::size_t unsynced_bytes_ = 0;
  std::size_t written_ = 0;  // how many blocks at the front of unsynced_ are written
  std::uint64_t added_ = 0;  // blocks since the start
  std::deque<Held> held_;

  bool is_busy_ = false;
  bool is_sync_due_ = false;
  bool is_failing_ = false;   // until a sync succeeds; only tick() tries again
  bool is_dropping_ = false;  // the memory was full, and the old blocks are not synced yet
  bool has_gap_ = false;      // it is counted, and no snapshot follows it yet
  bool is_overdue_ = false;   // the backend no longer waits; cleared when the archive catches up

  std::optional<std::chrono::nanoseconds> close_interval_;
  Clock::Steady close_at_;             // the earliest time for the next close
  bool has_unclosed_changes_ = false;  // the writer has been given some since the last close

  std::optional<backup::ArchiveRun> run_;  // as of the last sync
  std::optional<Index> snapshot_;          // the newest one
  backup::BlockTimes times_;
  // The state of this moment can be restored. Nothing after a loss of files.
  std::optional<Clock::Steady> restorable_at_;
  Revision restorable_revision_;
  std::string failure_;

  std::unique_ptr<backup::ArchiveWriter> writer_;  // used by the thread
  WorkerThread thread_{"archive"};
};

}  // namespace quorate
