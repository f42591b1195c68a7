#include "server/backend/vacuum.h"

#include <algorithm>
#include <mutex>
#include <sys/stat.h>
#include <thread>
#include <utility>

#include "common/sys/disk_space.h"
#include "server/backend/lock_holders.h"
#include "server/backend/sqlite/pointer_maps.h"
#include "server/backend/vacuum_policy.h"
#include "server/backend_port/repack_rule.h"

namespace quorate::backend {
namespace {

// A failed copy is followed by this many times its duration without one. The pause doubles with
// each failure, because only a finished copy finds a program that has the file open without a lock.
constexpr int kCopyBackoff = 10;
constexpr int kCopyBackoffDoublingsMax = 4;
// The pause between two attempts in the grace period. A batch may have to wait for it.
constexpr std::chrono::milliseconds kObstaclePause{10};
// A copy that has waited for a compaction makes up for this much of the writes in one step.
constexpr std::size_t kOwedBytesPerStep = std::size_t{64} << 20;
constexpr const char* kNoSpaceForCopy = "the disk has no space for a copy of the live data";
constexpr const char* kScanRunning = "a snapshot or a verification is reading the file";

bool has_worthwhile_gaps(const replica::BackendSize& size) {
  return replica::is_repack_worthwhile(size.used_bytes, size.gap_bytes);
}

}  // namespace

Vacuum::Vacuum(BackendFile& file, Log log, std::chrono::milliseconds grace_period)
    : file_{file}, log_{std::move(log)}, grace_period_{grace_period} {}

void Vacuum::begin(Trigger trigger, std::int64_t kept_bytes) {
  if (trigger == Trigger::request) file_.writer().measure_gaps();
  const replica::BackendSize size = file_.writer().size();
  left_bytes_ = unused_bytes(size) - kept_bytes;
  kept_bytes_ = kept_bytes;
  trigger_ = trigger;
  is_copy_cheaper_.reset();
  if (trigger != Trigger::request) return;
  next_copy_ = {};
  blocked_since_.reset();
  warned_reason_.clear();
  is_repack_owed_ = true;
  has_restarted_ = false;
  is_clean_ = false;
  if (has_worthwhile_gaps(size)) begin_repack();
  if (copy_ && !copy_->is_packed() && (is_repacking() || is_copy_optional_)) copy_.reset();
}

void Vacuum::begin_next_request() {
  const bool was_clean = is_clean_;
  begin(Trigger::request);
  is_clean_ = was_clean;
  is_repack_owed_ = !was_clean;
}

// A repack that begins again must not copy the rows that the compaction is about to delete.
bool Vacuum::waits_for_compaction() const {
  return copy_ ? !is_copy_optional_ : has_restarted_ && is_repack_owed_ && is_repacking();
}

Result<Vacuum::Next> Vacuum::step() {
  const replica::BackendSize size = file_.writer().size();
  Result<Next> next = shrink(size);
  left_bytes_ -= size.allocated_bytes - file_.writer().size().allocated_bytes;
  if (!next) {
    copy_.reset();
    abandon_optional_repack(next.error().message);
  }
  if (!next || *next == Next::step) return next;
  return conclude(*next);
}

// Free pages return in place while a repack cannot go on. That may make space for its copy.
Result<Vacuum::Next> Vacuum::shrink(const replica::BackendSize& size) {
  if (is_repacking() && !copy_ && !has_worthwhile_gaps(size)) end_repack();
  const std::int64_t surplus_bytes = std::min(left_bytes_, unused_bytes(size) - kept_bytes_);
  if (surplus_bytes <= 0 && !is_repacking()) return Next::done;
  if ((copy_ && !is_copy_optional_) || is_repacking() || prefers_copy(size, surplus_bytes)) {
    is_copy_optional_ = false;
    begin_or_keep_copy(size);
  }
  if (copy_ && !is_copy_optional_) {
    Result<Next> copied = advance_copy();
    if (!copied || *copied == Next::step) return copied;
  }
  if (surplus_bytes <= 0) return Next::done;
  if (trigger_ == Trigger::automatic && file_.writer().has_long_reader()) return Next::wait;
  if (!file_.writer().try_vacuum_slice()) {
    return Error{Code::resource_exhausted,
                 "no space on the disk to defragment: free a megabyte there, and try again"};
  }
  // The pragma does nothing if somebody has turned auto_vacuum off.
  return file_.writer().size().allocated_bytes < size.allocated_bytes ? Next::step : Next::done;
}

// No step can return more space now. Most obstacles pass soon, and writes may wait for the space.
// So the attempts follow each other quickly during the grace period.
//
// A request waits for this process's own readers, which are known to finish. Any other obstacle may
// stay for good, so the request succeeds without the repack. No write fails for that, because such
// gaps do not count against the quota (Quota::excused_gap_bytes).
Vacuum::Next Vacuum::conclude(Next next) {
  if (next == Next::done) left_bytes_ = 0;
  if (next == Next::done && !is_repacking() && !is_copy_optional_) copy_.reset();
  const Time now = std::chrono::steady_clock::now();
  const bool is_request = trigger_ == Trigger::request;
  const std::string_view reader = is_request ? truncate_file() : "";
  if (!is_repacking() && reader.empty()) {
    if (next == Next::done && now >= next_copy_) warned_reason_.clear();
    blocked_since_.reset();
    trigger_ = Trigger::automatic;
    return next;
  }
  if (!is_repacking()) obstacle_ = reader;
  if (!blocked_since_) blocked_since_ = now;
  const bool ends_request = is_request && reader != kScanRunning && obstacle_ != kScanRunning;
  if (now - *blocked_since_ < (ends_request ? grace_period_ / 10 : grace_period_)) {
    std::this_thread::sleep_for(kObstaclePause);
    return Next::step;
  }
  report_obstacle();
  if (!ends_request) return Next::wait;
  if (!is_repacking()) blocked_since_.reset();
  abandon_optional_repack(obstacle_);
  trigger_ = Trigger::automatic;
  return Next::done;
}

// A reader gets a moment to finish. Even a snapshot gets no more, because the client may have no
// deadline, and the snapshot no end.
Status Vacuum::step_optional_repack() {
  if (const char* why = find_optional_obstacle()) {
    abandon_optional_repack(why);
    return {};
  }
  Result<Next> next = Next::wait;
  if (const char* reader = copy_ ? nullptr : find_reader()) {
    obstacle_ = reader;
  } else {
    if (!copy_) begin_copy();
    is_copy_optional_ = true;
    next = advance_copy();
  }
  const Time now = std::chrono::steady_clock::now();
  if (!next || *next == Next::step || !is_repack_owed_) {
    blocked_since_.reset();
    return next ? Status{} : next.error();
  }
  if (!blocked_since_) blocked_since_ = now;
  if (now - *blocked_since_ < grace_period_ / 10) {
    std::this_thread::sleep_for(kObstaclePause);
  } else {
    abandon_optional_repack(obstacle_);
  }
  return {};
}

const char* Vacuum::find_optional_obstacle() {
  BackendWriter& writer = file_.writer();
  const replica::BackendSize size = writer.size();
  const std::int64_t copied_bytes = copy_ ? copy_->file_bytes() : 0;
  if (!has_space_for_repack(size, writer.free_disk_bytes(), copied_bytes)) return kNoSpaceForCopy;
  const auto disk = disk_space(file_.file().descriptor());
  const std::int64_t needed_bytes = std::max<std::int64_t>(size.used_bytes - copied_bytes, 0);
  if (disk && std::cmp_greater_equal(needed_bytes, disk->bytes())) {
    return "the copy would use the disk's reserve";
  }
  return copy_ ? nullptr : BackendCopy::obstacle(writer.database(), file_.file());
}

void Vacuum::abandon_optional_repack(std::string_view reason) {
  if (!std::exchange(is_repack_owed_, false)) return;
  if (std::exchange(is_copy_optional_, false)) copy_.reset();
  if (!is_repacking()) blocked_since_.reset();
  log_.info("defragment did not repack the backend, so bytes of compacted values may remain",
            {{"reason", std::string{reason}}});
}

// The file shrinks at a complete checkpoint. Names the reader that keeps it from shrinking by much.
std::string_view Vacuum::truncate_file() {
  BackendWriter& writer = file_.writer();
  const char* const reader = find_reader();
  if (!blocked_since_ || writer.has_unfinished_checkpoint()) (void)writer.checkpoint();
  if (obstacle_ == kNoSpaceForCopy) writer.truncate_write_ahead();
  struct ::stat status {};
  if (reader == nullptr || ::fstat(file_.file().descriptor(), &status) != 0) return "";
  const std::int64_t held_bytes = status.st_size - writer.size().allocated_bytes;
  return replica::is_repack_worthwhile(status.st_size, held_bytes) ? reader : "";
}

void Vacuum::report_obstacle() {
  note_obstacle(obstacle_);
  if (!is_repacking()) return;
  const std::string holders = obstacle_ == kFileInUse ? lock_holders(file_.path()) : "";
  repack_obstacle_ = holders.empty() ? obstacle_ : obstacle_ + ": " + holders;
}

bool Vacuum::is_overdue() const {
  return blocked_since_ && std::chrono::steady_clock::now() - *blocked_since_ >= grace_period_;
}

void Vacuum::end_repack() {
  is_repacking_ = false;
  repack_obstacle_.clear();
  blocked_since_.reset();
}

const char* Vacuum::find_reader() {
  if (file_.file().is_locked_by_other_process()) return kFileInUse;
  return file_.writer().has_long_reader() ? kScanRunning : nullptr;
}

// Says why there should be no copy now. A copy may wait for a long snapshot if the disk can spare
// its space. It does not wait long for another program, which may stay for days.
const char* Vacuum::find_obstacle(const replica::BackendSize& size) {
  BackendWriter& writer = file_.writer();
  const std::uint64_t free_bytes = writer.free_disk_bytes();
  const std::int64_t copied_bytes = copy_ ? copy_->file_bytes() : 0;
  if (!has_space_for_copy(size, free_bytes, copied_bytes)) {
    if (!is_repacking() || !has_space_for_repack(size, free_bytes, copied_bytes)) {
      return kNoSpaceForCopy;
    }
    if (const char* reader = find_reader(); reader != nullptr && is_overdue()) return reader;
  }
  if ((!copy_ || is_overdue()) && file_.file().is_locked_by_other_process()) return kFileInUse;
  return copy_ ? nullptr : BackendCopy::obstacle(writer.database(), file_.file());
}

void Vacuum::begin_or_keep_copy(const replica::BackendSize& size) {
  if (!copy_ && std::chrono::steady_clock::now() < next_copy_) return;
  if (const char* why = find_obstacle(size)) return copy_ ? discard_copy(why) : note_obstacle(why);
  if (!copy_) begin_copy();
}

void Vacuum::begin_copy() {
  copy_ = std::make_unique<BackendCopy>(file_.path(), file_.file());
  copy_begun_ = std::chrono::steady_clock::now();
  copy_time_ = {};
  written_bytes_ = 0;
}

bool Vacuum::prefers_copy(const replica::BackendSize& size, std::int64_t surplus_bytes) {
  if (!is_copy_faster(size, surplus_bytes)) return false;
  if (trigger_ == Trigger::request) return true;
  BackendWriter& writer = file_.writer();
  if (!is_copy_cheaper_ && !writer.has_long_reader()) {
    (void)writer.checkpoint();
    is_copy_cheaper_ = is_copy_cheaper(
        size, surplus_bytes, used_bytes_at_end(writer.database(), file_.file(), surplus_bytes));
  }
  return is_copy_cheaper_.value_or(false);
}

// `wait`: the copy cannot go on now.
//
// A finished copy cannot follow the source any more, so it must replace the file or be discarded.
// A verification or a snapshot of this process that began after the check would prevent the rename.
Result<Vacuum::Next> Vacuum::advance_copy() {
  BackendWriter& writer = file_.writer();
  // A snapshot for a slow client fails if most of the free space goes (snapshot/chunk_outlet.cc).
  if ((is_repacking() || is_copy_optional_) && writer.has_long_reader() &&
      !has_space_for_copy(writer.size(), writer.free_disk_bytes() / 2, copy_->file_bytes())) {
    obstacle_ = kScanRunning;
    written_bytes_ = 0;
    return Next::wait;
  }
  std::unique_lock<std::mutex> no_new_scans;
  try {
    if (!copy_slices()) return Next::step;
    no_new_scans = OpenScan::hold_off();
    if (const char* reader = find_reader()) {
      obstacle_ = reader;
      return Next::wait;
    }
    const Time begun = std::chrono::steady_clock::now();
    copy_->finish(writer.database());
    copy_time_ += std::chrono::steady_clock::now() - begun;
  } catch (const SqliteError& error) {
    return give_up_copy(error);
  }
  return install_copy();
}

// True if the copy has caught up. It runs twice as fast as the writes, so that it always does.
bool Vacuum::copy_slices() {
  const Time begun = std::chrono::steady_clock::now();
  const std::size_t owed_bytes = std::min(written_bytes_, kOwedBytesPerStep);
  written_bytes_ -= owed_bytes;
  std::size_t slices = 1 + 2 * owed_bytes / BackendCopy::kSliceBytes;
  while (slices > 0 && !copy_->copy_slice(file_.writer().database())) --slices;
  copy_time_ += std::chrono::steady_clock::now() - begun;
  return slices > 0;
}

Result<Vacuum::Next> Vacuum::give_up_copy(const SqliteError& error) {
  discard_copy(error.what());
  if (error.cause() != SqliteError::Cause::corrupt) return Next::wait;
  next_copy_ += std::chrono::hours{1};  // each attempt would cause a verification
  return Error{Code::data_loss, error.what()};
}

Vacuum::Next Vacuum::install_copy() {
  // After an exception, the next step must not find a finished copy.
  const std::unique_ptr<BackendCopy> copy = std::move(copy_);
  const std::int64_t old_bytes = file_.writer().checkpoint().size.allocated_bytes;
  const Status replaced = file_.try_replace(copy->path(), BackendFile::IfUnknown::refuse);
  if (!replaced) {
    back_off(replaced.error().message);
    return Next::wait;
  }
  if (copy->is_packed()) {
    file_.writer().mark_as_packed();
  } else {
    file_.writer().measure_gaps();
  }
  end_repack();
  failed_copies_ = 0;
  log_.info("rewrote the backend to return free space",
            {{"previous-bytes", old_bytes},
             {"bytes", file_.writer().size().allocated_bytes},
             {"took", std::chrono::steady_clock::now() - copy_begun_}});
  // A copy that is not packed may have begun before the request, and before its compaction.
  // begin() discards such an optional copy.
  const bool was_optional = std::exchange(is_copy_optional_, false);
  if ((copy->is_packed() || was_optional) && std::exchange(is_repack_owed_, false)) {
    is_clean_ = copy->is_packed();
    log_.info("defragment removed the bytes of compacted values");
  }
  return Next::step;
}

void Vacuum::note_compaction(const mvcc::RowSet& rows) {
  if (!copy_ || !copy_->is_spoiled_by(rows)) return;
  log_.info("gave up rewriting the backend, because a compaction deletes much of the copy");
  copy_.reset();
  const bool is_requested = is_repack_owed_ && (is_repacking() || is_copy_optional_);
  if (is_requested && !std::exchange(has_restarted_, true)) return;
  if (is_requested) abandon_optional_repack("compactions have cancelled it twice");
  end_repack();
}

void Vacuum::note_drop(std::span<const RowNumber> rows) try {
  is_clean_ = false;
  if (copy_) copy_->drop(rows);
} catch (const SqliteError& error) {
  discard_copy(error.what());
}

void Vacuum::discard_copy(const std::string& reason) {
  is_clean_ = false;
  if (std::exchange(copy_, nullptr)) back_off(reason);
}

void Vacuum::back_off(const std::string& reason) {
  if (is_copy_optional_) return abandon_optional_repack(reason);
  constexpr std::chrono::milliseconds kCopyTimeMin{10};  // also of one that fails at once
  next_copy_ =
      std::chrono::steady_clock::now() +
      (kCopyBackoff << failed_copies_) * std::max<Time::duration>(copy_time_, kCopyTimeMin);
  failed_copies_ = std::min(failed_copies_ + 1, kCopyBackoffDoublingsMax);
  note_obstacle(reason);
}

void Vacuum::note_obstacle(const std::string& reason) {
  obstacle_ = reason;
  if (std::exchange(warned_reason_, reason) == reason) return;
  log_.warn("the backend cannot be rewritten now, so free space returns slowly",
            {{"reason", reason}, {"read-by", lock_holders(file_.path())}});
}

}  // namespace quorate::backend
