// The states of a WriterThread. Each of the six parts below changes on its own.
//
// 1. The writer. Every write goes through retry().
//
//              file locked, disk full, or a read error
//    WRITING ------------------------------------------> RETRYING (every kRetryPause)
//       |    <------------------------------------------    |
//       |                     success                       | closing
//       | corrupt on two reads                              |
//       '------------------> HALTED <-----------------------'
//
//    HALTED (is_halted_) is final: writes are dropped, and their callbacks are never called. Any
//    other error stops the process. So do read errors for kUnreadableTimeMax, and corruption if no
//    callback is set for it.
//
// 2. The queue of batches, which the main thread fills.
//
//    EMPTY --write()--> DEFERRED --tick(), post(), or a write() that cannot wait--> POSTED
//      ^                                                                              |
//      '------------------------ commit_queue() takes all batches --------------------'
//
//    DEFERRED (deferred_bytes_) saves commits. A batch skips it if it may not wait, if
//    kDeferredBytesMax is reached, or while prompt_commits_ are left. More batches can join a
//    POSTED queue (Queue::is_posted).
//
// 3. Durability. A commit does not sync; a checkpoint does.
//
//    SYNCED --commit()--> UNSYNCED --checkpoint()--> SYNCED
//                                        '--a reader holds it up--> UNFINISHED --> checkpoint()
//
//    UNSYNCED (unsynced_commits_) ends after a few ticks, or when BackendWriter wants a checkpoint.
//    In UNFINISHED (unfinished_ticks_), retry_checkpoint() backs off exponentially.
//
// 4. Housekeeping, which each tick() posts unless the last one still runs (is_housekeeping_). It
//    gets more time when the backend is idle, after kIdleTicks without a batch.
//
//    row check: PAUSED --check_due_--> CHECKING --last row, or an error--> PAUSED
//
// 5. The vacuum (vacuum_state_). It runs in steps, so batches are committed in between.
//
//    OFF --VacuumPolicy, or defragment()--> STEPPING --done, or an error--> OFF
//                    an obstacle, or a compaction | ^ housekeeping
//                                                 v |
//                                               WAITING
//
// 6. A requested defragmentation (stage_). REQUIRED runs the vacuum. OPTIONAL is the repack that
//    frees little. The main thread posts each of its steps, because it knows who still waits.
//
//    NONE --defragment()--> REQUIRED --done without a repack--> OPTIONAL --done, abandoned--> NONE
//                              ^---------------defragment()--------'
#include "server/backend/writer_thread.h"

#include <algorithm>
#include <bit>
#include <cerrno>
#include <exception>
#include <filesystem>
#include <future>
#include <string>
#include <thread>
#include <utility>

#include "common/ensure.h"
#include "common/fs/held_directory.h"
#include "common/overload.h"
#include "common/stop_process.h"
#include "common/sys/pulse.h"
#include "server/backend/full_disk.h"
#include "server/backend/lock_holders.h"

namespace quorate::backend {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

// The backend counts as idle after this many ticks without a batch.
constexpr int kIdleTicks = 5;
constexpr int kLongIdleTicks = 60;
// A trickle of writes gets a checkpoint after this many ticks, so that a slow disk shows in time,
// and so that table.db is recent if somebody has to restore from that file alone. The first limit
// holds once the writes pause.
constexpr int kUnsyncedTicksMin = 2;
constexpr int kUnsyncedTicksMax = 4;
// Each commit rewrites some 30 kB of bookkeeping pages. Batches of this size are worth that.
constexpr std::size_t kDeferredBytesMax = std::size_t{1} << 20;
// A transaction takes no more batches once it has this size, so that its pages stay in SQLite's
// cache until the commit (kLargeCache in backend_writer.cc).
constexpr std::size_t kTransactionBytesMax = std::size_t{2} << 20;
constexpr std::size_t kDefragmentCallersMax = 1024;
constexpr unsigned kTicksPerAttemptMax = 32;
// The time in each second that may be spent on the check of the rows, until they have a sum.
constexpr milliseconds kBusyHousekeeping{50};
constexpr milliseconds kIdleHousekeeping{500};
// The same once they have it: 1% of a CPU, since this check repeats while the member serves.
constexpr milliseconds kRowCheckTime{10};
constexpr std::chrono::hours kRowCheckPause{24};
constexpr const char* kReplacedSum =
    "the rows do not match the checksum that an earlier release stored";
constexpr const char* kReplacedSumAdvice =
    "This is harmless after a rollback to a release before 0.2. Otherwise rows may be missing: run "
    "`quoratectl endpoint hashkv --cluster`, or compare the data with a backup.";
// A write-ahead file of this size means that a reader is holding a transaction open.
constexpr std::size_t kLongWriteAheadBytes = std::size_t{256} << 20;
// Rows deleted in one transaction: some milliseconds.
constexpr std::size_t kRowsPerSlice = 2000;
// A checkpoint between slices may spread over this time, so that the WAL can use the disk.
constexpr milliseconds kCheckpointSpread{300};
// The pause between two attempts when another process holds the lock or the disk is full.
constexpr milliseconds kRetryPause{500};
constexpr milliseconds kUnreadableTimeMax{30'000};  // a network disk may be away for some seconds
constexpr int kFailuresPerWarning = 20;

std::size_t stored_bytes(const replica::BackendBatch& batch) {
  std::size_t bytes = batch.v2_store.bytes;
  for (const mvcc::Row* row : batch.rows) bytes += row->footprint();
  return bytes;
}

}  // namespace

struct WriterThread::Deletion {
  mvcc::RowSet rows;
  WriteCallback done;
};

WriterThread::WriterThread(const Options& options, MappedRows& mapped,
                           BackendFile::PauseReaders pause_readers, Executor& executor, Log log)
    : executor_{executor},
      log_{std::move(log)},
      options_{options},
      reserve_{options.path},
      file_{options, &mapped, std::move(pause_readers)},
      vacuum_policy_{Clock::now(), options.quota_bytes} {
  if (is_address_space_limited()) {
    log_.info(
        "the address space is limited, so the backend is not memory-mapped and reads are slower; "
        "to limit memory, use a cgroup instead of ulimit -v");
  }
}

WriterThread::~WriterThread() {
  is_closing_ = true;
  post([this] {
    retry([&] {
      if (!writer().is_synced()) checkpoint();
      writer().truncate_write_ahead();
    });
  });
  thread_.stop();
}

void WriterThread::begin_closing() {
  is_closing_ = true;
  std::packaged_task<void()> last{[] {}};
  const std::future<void> done = last.get_future();
  post(std::move(last));
  done.wait();
}

// ---- The main thread's side

void WriterThread::run(FunctionRef<void(BackendWriter&)> work) {
  std::promise<void> done;
  post([&] {
    try {
      work(writer());
      done.set_value();
    } catch (...) {
      done.set_exception(std::current_exception());
    }
  });
  done.get_future().get();
}

void WriterThread::post(Callback<void()> work) {
  if (deferred_bytes_) post_queue();
  thread_.post(std::move(work));
}

void WriterThread::write(replica::BackendBatch batch, WriteCallback written) {
  idle_ticks_ = 0;
  const bool may_wait = batch.may_wait;
  if (may_wait) {
    deferred_bytes_ = deferred_bytes_.value_or(0) + std::max(stored_bytes(batch), batch.log_bytes);
  }
  {
    const std::lock_guard lock{mutex_};
    queue_.batches.push_back(std::move(batch));
    queue_.callbacks.push_back(std::move(written));
  }
  if (may_wait && deferred_bytes_ < kDeferredBytesMax) {
    if (prompt_commits_ == 0) return;
    --prompt_commits_;
  }
  post_queue();
}

void WriterThread::post_queue() {
  deferred_bytes_.reset();
  {
    const std::lock_guard lock{mutex_};
    if (queue_.batches.empty() || std::exchange(queue_.is_posted, true)) return;
  }
  thread_.post([this] { commit_queue(); });
}

void WriterThread::drop(mvcc::RowSet rows, WriteCallback done) {
  post([this, job = Deletion{std::move(rows), std::move(done)}]() mutable {
    vacuum_policy_.note_compaction(Clock::now());
    vacuum_.note_compaction(job.rows);
    ++compactions_;
    added_rows_ = 0;
    drop_slice(std::move(job));
  });
}

void WriterThread::take_over(std::string path, Callback<void(Loaded)> done) {
  post([this, path = std::move(path), done = std::move(done)]() mutable {
    vacuum_.discard_copy("a snapshot replaces the backend");
    Loaded state;
    const bool is_done = retry([&] {
      const bool is_renamed = !held::exists(path) && errno == ENOENT;  // by an earlier attempt
      if (!is_renamed && !file_.try_replace(path, BackendFile::IfUnknown::trust_locks)) {
        writer().copy_from(path);
      }
      writer().resume({});
      check_due_ = {};
      vacuum_policy_ = {Clock::now(), options_.quota_bytes};
      state = writer().load();
    });
    if (!is_done) return;
    executor_.post(
        [state = std::move(state), done = std::move(done)]() mutable { done(std::move(state)); });
  });
}

void WriterThread::defragment(replica::MaintenancePort::HasTime has_time,
                              Callback<void(Status)> done) {
  if (defragment_callers_.size() >= kDefragmentCallersMax) {
    return executor_.post([done = std::move(done)]() mutable { done(too_many_requests()); });
  }
  defragment_callers_.add(std::move(has_time), std::move(done));
  if (!defragment_begun_) continue_defragment(false);
}

// `has_met_run`: the new callers, if any, came during the defragmentation for other callers.
void WriterThread::continue_defragment(bool has_met_run) {
  if (!defragment_begun_) defragment_begun_ = Clock::now();
  if (!defragment_callers_.advance(Stage::none, Stage::required)) {
    const bool has_time = defragment_callers_.has_time();
    // The last callers get their response once the copy is removed.
    thread_.post([this, has_time] { optional_repack_step(has_time); });
    if (has_time) defragment_callers_.respond_to_those_without_time();
    return;
  }
  log_.info("starting defragment");
  post([this, has_met_run] {
    stage_ = Stage::required;
    retry([&] {
      if (has_met_run) return vacuum_.begin_next_request();
      vacuum_.begin(Vacuum::Trigger::request);
    });
    if (vacuum_state_ != VacuumState::stepping) vacuum_step();
  });
}

// The optional stage reports after each of its steps.
void WriterThread::finish_stage(const Status& status, bool has_optional_repack) {
  ENSURE(defragment_begun_.has_value());
  if (has_optional_repack) {
    defragment_callers_.advance(Stage::required, Stage::optional);
    return continue_defragment(true);
  }
  if (status) {
    const auto took = Clock::now() - *defragment_begun_;
    log_.info("finished defragment", {{"took", took}});
    if (on_defragmented_) on_defragmented_(took);
  } else {
    log_.warn("failed to defragment", {{"error", status.error().message}});
  }
  defragment_callers_.respond(Stage::required, status);
  defragment_callers_.respond(Stage::optional, {});
  defragment_begun_.reset();
  if (is_defragmenting()) continue_defragment(true);
}

void WriterThread::on_corruption(CorruptionCallback callback) {
  thread_.post(
      [this, callback = std::move(callback)]() mutable { on_corruption_ = std::move(callback); });
}

void WriterThread::tick() {
  defragment_callers_.respond_to_those_without_time();  // also if the writer is held up
  if (deferred_bytes_) {
    post_queue();
  } else if (prompt_commits_ < kPromptCommitsMax) {
    ++prompt_commits_;
  }
  const auto pace = ++idle_ticks_ >= kIdleTicks ? Pace::idle : Pace::busy;
  // After a long idle time little work is left, and waking the thread costs as much as the work.
  const bool has_work = has_free_pages_ || is_defragmenting();
  if (idle_ticks_ > kLongIdleTicks && idle_ticks_ % 10 != 0 && !has_work) return;
  if (std::exchange(is_housekeeping_, true)) return;  // the last tick's work is unfinished
  thread_.post([this, pace] {
    do_housekeeping(pace);
    executor_.post([this] { is_housekeeping_ = false; });
  });
}

// ---- The writer's side

template <class Work>
bool WriterThread::retry(Work&& work) {
  using Cause = SqliteError::Cause;
  Pulse::of_this_thread().beat();  // a long series of commits is not a stall
  bool was_corrupt = false;
  int io_errors = 0;
  for (int failures = 0; !is_halted_; ++failures) {
    try {
      work();
      is_blocked_ = false;
      if (failures > 0) log_.info("the backend is writable again");
      return true;
    } catch (const SqliteError& error) {
      is_blocked_ = true;
      const Cause cause = error.cause();
      const bool may_recover =
          cause == Cause::unreadable && ++io_errors * kRetryPause <= kUnreadableTimeMax;
      if (cause == Cause::busy || cause == Cause::full || may_recover) {
        is_halted_ = is_closing_;
        if (!is_halted_) pause_before_retry(error, failures);
      } else if (cause == Cause::corrupt && !std::exchange(was_corrupt, true)) {
        file_.forget_pages();  // the next attempt is a second reading
      } else {
        halt(error);
      }
    }
  }
  return false;
}

// The checkpoint tells the replica what is durable, and the WAL then frees space too.
template <class Work>
bool WriterThread::retry_making_space(Work&& work) {
  return retry([&] {
    try {
      work();
    } catch (const SqliteError& error) {
      if (error.cause() != SqliteError::Cause::full) throw;
      note_lack_of_space();
      vacuum_.discard_copy(error.what());
      writer().make_space();
      checkpoint();
      throw;
    }
  });
}

void WriterThread::halt(const SqliteError& error) {
  const bool is_unreadable = error.cause() == SqliteError::Cause::unreadable;
  const std::string failed = is_unreadable ? "reading" : "writing";
  const Corruption found{.finding = failed + " the backend failed: " + error.what(),
                         .is_confirmed = true,
                         .stops_writes = true};
  if (error.cause() != SqliteError::Cause::corrupt || !on_corruption_) stop_process(found.finding);
  is_halted_ = true;
  vacuum_.discard_copy(error.what());
  log_.error("the backend is corrupt; writes to it have stopped", {{"error", error.what()}});
  executor_.post([callback = on_corruption_, found] { callback(found); });
}

void WriterThread::pause_before_retry(const SqliteError& error, int failures) {
  if (failures % kFailuresPerWarning == 0 && error.cause() == SqliteError::Cause::unreadable) {
    log_.warn("the backend cannot be read; writes to it wait", {{"error", error.what()}});
  } else if (failures % kFailuresPerWarning == 0) {
    const bool is_full = error.cause() == SqliteError::Cause::full;
    log_.warn(is_full ? "no disk space for the backend; nothing is lost while the WAL has space"
                      : "another process holds the backend's lock; writes to it wait",
              {{"error", error.what()}, {"held-by", lock_holders(file_.path() + "-shm")}});
  }
  std::this_thread::sleep_for(kRetryPause);
}

// Puts must stop at once: each adds to a backlog that has to be written before any delete.
void WriterThread::note_lack_of_space() {
  if (!reserve_.release_half()) return;
  executor_.post([this] {
    if (on_hidden_limit_) on_hidden_limit_();
  });
}

// Under a user's disk quota, a checkpoint could use up the last space and still not finish. So its
// space is allocated before each commit. If that fails, the earlier commits still fit into the
// file, and the write-ahead file can then return its own space.
void WriterThread::secure_checkpoint(std::size_t added_bytes) {
  if (added_bytes == 0) return;
  const auto used_bytes = static_cast<std::uint64_t>(writer().size().used_bytes);
  if (!meets_hidden_limit(file_.file(), used_bytes + added_bytes)) return;
  note_lack_of_space();
  vacuum_.discard_copy("the disk quota is used up");
  writer().make_space();
  checkpoint();
}

void WriterThread::commit_queue() {
  Queue queued;
  {
    const std::lock_guard lock{mutex_};
    std::swap(queued, queue_);
  }
  ENSURE(queued.callbacks.size() == queued.batches.size());
  // A transaction needs its size on the disk twice, before the WAL can release any of it.
  const std::size_t bytes_max = std::min(options_.checkpoint_bytes, kTransactionBytesMax);
  Queue part;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < queued.batches.size(); ++i) {
    bytes += stored_bytes(queued.batches[i]);
    added_rows_ += queued.batches[i].rows.size();
    part.batches.push_back(std::move(queued.batches[i]));
    part.callbacks.push_back(std::move(queued.callbacks[i]));
    if (bytes < bytes_max && i + 1 < queued.batches.size()) continue;
    vacuum_.note_write(bytes);
    retry([&] { secure_checkpoint(bytes); });
    if (!commit(std::exchange(part, {}))) return;
    bytes = 0;
  }
}

bool WriterThread::commit(Queue part) {
  replica::BackendWritten state;
  if (!retry_making_space([&] { state = writer().write(part.batches); })) return false;
  vacuum_policy_.note_write(state.size);
  // The quota may be full before the next tick.
  if (vacuum_policy_.wants_repack(state.size)) try_begin_repack();
  unsynced_commits_.push_back(state.commit_time);
  has_new_commit_ = true;
  file_.adopt_stopper();
  executor_.post([callbacks = std::move(part.callbacks), state]() mutable {
    for (auto& callback : callbacks) callback(state);
  });
  return retry([&] {
    if (writer().wants_checkpoint()) checkpoint();
  });
}

void WriterThread::checkpoint(std::chrono::nanoseconds timeout) {
  const replica::BackendWritten state = writer().checkpoint(timeout);
  unsynced_ticks_ = 0;
  executor_.post([this, state, commits = std::exchange(unsynced_commits_, {}),
                  sync_time = writer().sync_time()] {
    for (const std::chrono::nanoseconds commit_time : commits) {
      if (on_commit_) on_commit_(commit_time + sync_time);
    }
    if (on_checkpoint_) on_checkpoint_(state);
  });
  warn_of_long_reader();
}

void WriterThread::warn_of_long_reader() {
  const std::size_t bytes = writer().write_ahead_bytes();
  if (bytes < kLongWriteAheadBytes) write_ahead_warned_ = 0;
  if (bytes < std::max(kLongWriteAheadBytes, 2 * write_ahead_warned_)) return;
  write_ahead_warned_ = bytes;
  log_.warn(
      "a reader holds an old version of the backend; this file grows until the reader finishes",
      {{"file", file_.path() + "-wal"},
       {"bytes", bytes},
       {"read-by", lock_holders(file_.path() + "-shm")}});
}

void WriterThread::do_housekeeping(Pace pace) {
  if (is_halted_) return;
  lacks_reserve_ = !StartReserve::keep(options_.path);
  const int ticks_max =
      std::exchange(has_new_commit_, false) ? kUnsyncedTicksMax : kUnsyncedTicksMin;
  retry([&] {
    refresh_gaps();
    consider_vacuum(pace);
    retry_checkpoint();
    if (!unsynced_commits_.empty() && ++unsynced_ticks_ >= ticks_max) checkpoint();
    if (pace == Pace::busy) return;
    if (!writer().is_synced()) checkpoint();
    // On a full disk, a vacuum has only the blocks of the write-ahead file to work with.
    if (!has_free_pages_) writer().truncate_write_ahead();
  });
  if (!is_halted_ && Clock::now() >= check_due_) check_rows(pace);
}

// A lock or a full disk only puts the check off.
void WriterThread::check_rows(Pace pace) try {
  const milliseconds fill_time = pace == Pace::idle ? kIdleHousekeeping : kBusyHousekeeping;
  check_slices(writer().rows().has_sum() ? kRowCheckTime : fill_time);
  retry([&] {
    if (writer().wants_checkpoint_between_slices()) checkpoint(kCheckpointSpread);
  });
} catch (const SqliteError& error) {
  const auto cause = error.cause();
  if (cause == SqliteError::Cause::busy || cause == SqliteError::Cause::full) return;
  const std::string message = std::string{"checking the backend failed: "} + error.what();
  check_due_ = Clock::now() + kRowCheckPause;
  if (cause == SqliteError::Cause::other || !on_corruption_) return log_.error(message);
  log_.warn(message);
  executor_.post([callback = on_corruption_, message] { callback({.finding = message}); });
}

void WriterThread::check_slices(std::chrono::nanoseconds time_max) {
  const auto deadline = Clock::now() + time_max;
  const std::int64_t quota = options_.quota_bytes;
  const bool has_space = quota < 0 || writer().size().used_bytes < quota - quota / 8;
  file_.forget_pages();
  RowSums::Checked checked;
  do {
    checked = writer().rows().check_slice(has_space ? RowSums::Fills::yes : RowSums::Fills::no);
    filled_rows_ += checked.filled;
    // Only its own writes end the check early. Under load a checkpoint is nearly always wanted.
    if (checked.filled > 0 && writer().wants_checkpoint_between_slices()) break;
  } while (!checked.is_last && Clock::now() < deadline);
  if (!checked.is_last) return;
  if (checked.has_replaced_sum) {
    // The rows do not tell a stale sum from a loss (manifest.cc), but the file's structure may.
    log_.warn(kReplacedSum, {{"advice", kReplacedSumAdvice}});
    if (on_corruption_)
      executor_.post([verify = on_corruption_] { verify({.finding = kReplacedSum}); });
  }
  writer().end_check();
  check_due_ = Clock::now() + kRowCheckPause;
  const std::size_t filled = std::exchange(filled_rows_, 0);
  if (!writer().rows().has_sum()) {
    log_.warn(
        "older rows have no checksums, because the backend is close to --quota-backend-bytes");
  } else if (filled > 0) {
    log_.info("all rows have checksums now", {{"added", filled}});
  }
}

// A reader that has held up a checkpoint may stay for hours, so the pauses between attempts double.
void WriterThread::retry_checkpoint() {
  unfinished_ticks_ = writer().has_unfinished_checkpoint() ? unfinished_ticks_ + 1 : 0;
  if (unfinished_ticks_ == 0) return;
  if (std::has_single_bit(unfinished_ticks_) || unfinished_ticks_ % kTicksPerAttemptMax == 0) {
    checkpoint();
  }
}

// A compaction deletes twice as fast as the batches add rows. Otherwise a writer that is behind,
// and so commits much between two slices, would never finish it.
void WriterThread::drop_slice(Deletion job) {
  replica::BackendWritten state;
  for (std::size_t slices = 1 + 2 * std::exchange(added_rows_, 0) / kRowsPerSlice;;) {
    // Delete in file order, so that each page is written once and not once for each row.
    const std::vector<RowNumber> slice = job.rows.take_first(kRowsPerSlice);
    if (!retry_making_space([&] { state = writer().drop(slice); })) return;
    vacuum_.note_drop(slice);
    vacuum_policy_.note_drop(state.size);
    if (--slices == 0 || job.rows.is_empty() || is_closing_) break;
    retry([&] {
      if (writer().wants_checkpoint()) checkpoint();
    });
  }
  if (job.rows.is_empty()) --compactions_;
  retry([&] {
    if (writer().wants_checkpoint_between_slices()) checkpoint(kCheckpointSpread);
    if (job.rows.is_empty() && writer().has_stale_gaps()) writer().measure_gaps();
    state.size = writer().size();
    // The next compaction may begin before the next tick.
    if (compactions_ == 0) consider_vacuum(Pace::busy);
  });
  executor_.post([this, state, job = std::move(job)]() mutable {
    if (job.rows.is_empty()) return job.done(state);
    thread_.post([this, job = std::move(job)]() mutable { drop_slice(std::move(job)); });
  });
}

// Leases and v2 keys leave gaps without a compaction. Measuring them takes at most 1% of the time.
void WriterThread::refresh_gaps() {
  const auto begun = Clock::now();
  if (compactions_ > 0 || begun < gaps_due_ || !writer().has_stale_gaps()) return;
  writer().measure_gaps();
  gaps_due_ = begun + 100 * (Clock::now() - begun);
  if (unsynced_commits_.empty()) checkpoint();  // tells the replica; otherwise one follows soon
}

void WriterThread::try_begin_repack() {
  if (compactions_ > 0 || vacuum_.is_repacking()) return;
  if (stage_ != Stage::none) return;  // or a series of repacks could keep the request from ending
  vacuum_.begin_repack();
  post_vacuum_step();
}

void WriterThread::consider_vacuum(Pace pace) {
  const replica::BackendSize size = writer().size();
  has_free_pages_ = std::cmp_greater(unused_bytes(size), options_.checkpoint_bytes);
  const VacuumPolicy::Facts facts{Clock::now(), pace == Pace::idle, size,
                                  lacks_reserve_ ? 0 : writer().free_disk_bytes(),
                                  compactions_ > 0};
  const std::optional<std::int64_t> kept_bytes = vacuum_policy_.decide(facts);
  const bool is_stepping = vacuum_state_ == VacuumState::stepping;
  if (vacuum_policy_.wants_repack(size) || is_repack_due_for_disk(size, facts.free_disk_bytes)) {
    try_begin_repack();
  }
  if (is_stepping) return;
  if (kept_bytes && stage_ == Stage::none) vacuum_.begin(Vacuum::Trigger::automatic, *kept_bytes);
  if (kept_bytes || vacuum_.is_repacking() || vacuum_state_ == VacuumState::waiting)
    post_vacuum_step();
}

// Goes through the main thread: only it knows whether the writer thread still accepts work.
void WriterThread::post_vacuum_step() {
  if (std::exchange(vacuum_state_, VacuumState::stepping) == VacuumState::stepping) return;
  executor_.post([this] {
    thread_.post([this] { vacuum_step(); });
    defragment_callers_.respond_to_those_without_time();
  });
}

void WriterThread::vacuum_step() {
  Result<Vacuum::Next> next = Vacuum::Next::done;
  const auto step = [&] {
    next = vacuum_.step();
    if (next.error().code == Code::resource_exhausted && reserve_.release()) next = vacuum_.step();
    if (!next || *next == Vacuum::Next::done) {
      checkpoint();
      if (stage_ == Stage::required) writer().truncate_write_ahead();
    } else if (writer().wants_checkpoint_between_slices()) {
      checkpoint(kCheckpointSpread);
    }
  };
  if (is_closing_) return;
  if (stage_ == Stage::optional) {
    vacuum_state_ = VacuumState::off;
    return;
  }
  // A compaction goes first. It frees its space sooner, and the copy would take rows that it drops.
  if (compactions_ > 0 && vacuum_.waits_for_compaction()) {
    vacuum_state_ = VacuumState::waiting;
    return;
  }
  if (!retry(step)) {
    next = is_closing_ ? Error{Code::unavailable, "the server is stopping"}
                       : Error{Code::data_loss, "the backend is corrupt"};
  }
  vacuum_state_ = next && *next == Vacuum::Next::wait ? VacuumState::waiting : VacuumState::off;
  if (next && *next == Vacuum::Next::step) return post_vacuum_step();
  executor_.post([this, obstacle = vacuum_.repack_obstacle()] { repack_obstacle_ = obstacle; });
  if (vacuum_state_ == VacuumState::waiting) return;
  report_stage(next ? Status{} : next.error());
}

// During a compaction, a step does nothing. The next one follows the compaction's next slice.
void WriterThread::optional_repack_step(bool has_time) {
  if (is_closing_) return;
  if (!has_time) vacuum_.abandon_optional_repack("the client has too little time, or has left");
  Status status;
  const bool is_done = retry([&] {
    if (!vacuum_.has_optional_repack() || compactions_ > 0) return;
    status = vacuum_.step_optional_repack();
  });
  if (!is_done) vacuum_.abandon_optional_repack("writes to the backend have stopped");
  // The checkpoint tells the replica the new size.
  if (has_time && !vacuum_.has_optional_repack()) retry([&] { checkpoint(); });
  report_stage(status);
}

void WriterThread::report_stage(const Status& status) {
  if (!status && status.error().code == Code::data_loss && on_corruption_ && !is_halted_) {
    executor_.post(
        [verify = on_corruption_, status] { verify({.finding = status.error().message}); });
  }
  if (stage_ == Stage::none) return;
  if (!status) vacuum_.abandon_optional_repack(status.error().message);
  const bool goes_on = vacuum_.has_optional_repack();
  const Stage stage = std::exchange(stage_, goes_on ? Stage::optional : Stage::none);
  const Status result = stage == Stage::optional ? Status{} : status;
  executor_.post([this, result, goes_on] { finish_stage(result, goes_on); });
}

}  // namespace quorate::backend
