// Writes every batch of applied changes to the archive of --backup-continuous.
//
// The archiver stands between the replica and the backend, and passes a batch on only after the
// archive's file has it. So the backend of a killed member is never ahead of its archive. The
// member applies the rest of the log again, and leaves no gap. Clients wait for neither the archive
// nor the backend.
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
#include "server/metrics/storage_metrics.h"

namespace quorate {

// Thread: main. A worker thread does all file access.
class Archiver final : public replica::BackendPort {
 public:
  // The referenced arguments must outlive this archiver.
  Archiver(replica::BackendPort& backend, metrics::Backup& metrics, Executor& executor,
           const Clock& clock, Log log);
  ~Archiver() override;  // writes and syncs the blocks that wait

  // Batches wait in memory until this call.
  void begin(std::unique_ptr<backup::ArchiveWriter> writer);
  // The backup directory has a snapshot at this index.
  void note_snapshot(Index index);
  // True if the archive's newest part has no snapshot to start from.
  [[nodiscard]] bool needs_snapshot() const;
  // True if the files, as they were written, restore the newest synced state.
  [[nodiscard]] bool is_whole() const { return run_ && !is_failing_ && !needs_snapshot(); }
  // The newest revision that was synced while the archive had a snapshot to start from. 0 until the
  // first sync after a start.
  [[nodiscard]] Revision restorable_revision() const { return restorable_revision_; }
  // Why the archive cannot be written. Empty while it can.
  [[nodiscard]] std::string failure() const { return is_failing_ ? failure_ : std::string{}; }
  // Somebody has removed files that a restore needs.
  void note_loss(const Error& error);

  // Call about every second. `settled` is the member's state, if the member has a leader and has
  // passed everything that is committed to write().
  void tick(const std::optional<backup::Point>& settled);

  void write(replica::BackendBatch batch,
             Callback<void(const replica::BackendWritten&)> written) override;
  void drop(mvcc::RowSet rows, Callback<void(const replica::BackendWritten&)> done) override;
  void read(std::vector<RowNumber> rows, RowsRead done) override;
  void read_resident(std::span<const RowNumber> numbers, std::span<mvcc::RowPtr> rows,
                     std::size_t bytes_max) override;
  void scan(const replica::HistoryPart& part, RowsRead done) override;
  void locate(Revision main, Callback<void(Result<RowNumber>)> done) override;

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
  void hold(Callback<void()> call);
  void release();
  void send();
  void sent(const Status& status, std::size_t count, bool is_synced,
            const std::optional<backup::ArchiveRun>& run);
  void failed(const Error& error);
  void synced(const std::optional<backup::ArchiveRun>& run);

  replica::BackendPort& backend_;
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
  bool is_overdue_ = false;   // the backend no longer waits; cleared when the archive catches up

  std::optional<backup::ArchiveRun> run_;  // as of the last sync
  std::optional<Index> snapshot_;          // the newest one
  Clock::Steady last_added_;
  Clock::Steady restorable_at_;  // the state of this moment can be restored
  Revision restorable_revision_;
  std::string failure_;

  std::unique_ptr<backup::ArchiveWriter> writer_;  // used by the thread
  WorkerThread thread_{"archive"};
};

}  // namespace quorate
