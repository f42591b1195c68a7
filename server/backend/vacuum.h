// Returns the backend's free pages and gaps to the file system, in short steps.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/log/log.h"
#include "common/result.h"
#include "server/backend/backend_copy.h"
#include "server/backend/backend_file.h"

namespace quorate::backend {

// Each step takes one of two ways; vacuum_policy.h says which is better.
// - It copies live data into a new file, which replaces the old one in the end. Only this way
//   closes the gaps in used pages, which is called a repack.
// - It runs SQLite's incremental vacuum. That needs almost no disk space, and others may have the
//   file open. It changes no row, so a copy can go on afterwards.
//
// Thread: the writer thread. A failed copy is only discarded; other failures throw SqliteError.
class Vacuum {
 public:
  // Behind a long reader, the incremental vacuum only makes the write-ahead file grow. So an
  // automatic vacuum waits for that reader. It prefers the way that writes less, and a request the
  // quicker one.
  enum class Trigger : std::uint8_t { automatic, request };
  enum class Next : std::uint8_t { step, wait, done };

  // How long an obstacle may last before it is reported.
  static constexpr std::chrono::milliseconds kGracePeriod{3000};

  // `file` must outlive this object.
  Vacuum(BackendFile& file, Log log, std::chrono::milliseconds grace_period = kGracePeriod);

  // Sets the goal: all space that is free now returns, except for `kept_bytes`. A request also
  // repacks, if that is worthwhile (repack_rule.h).
  void begin(Trigger trigger, std::int64_t kept_bytes = 0);
  // Like begin(), for a request that came during the last one. It shares that one's repack, unless
  // a compaction has followed.
  void begin_next_request();
  // Adds a repack to the goal. It stays there for as long as it is worthwhile, also after an error.
  void begin_repack() { is_repacking_ = true; }
  [[nodiscard]] bool is_repacking() const { return is_repacking_; }
  // True if step() should wait for the end of a running compaction.
  [[nodiscard]] bool waits_for_compaction() const;
  // What keeps preventing that repack. Empty if nothing does.
  [[nodiscard]] const std::string& repack_obstacle() const { return repack_obstacle_; }
  // Fails if the disk is full, or the backend is corrupt (Code::data_loss). A request yields `wait`
  // only for a snapshot or a verification. After its `done`, later steps are automatic.
  // After an automatic incremental vacuum, the file shrinks at the next checkpoint.
  [[nodiscard]] Result<Next> step();

  // Only a repack removes all bytes of compacted values, because SQLite leaves some behind when it
  // merges pages. So a request that is `done` without one has an optional repack left.
  [[nodiscard]] bool has_optional_repack() const { return is_repack_owed_; }
  // Call in the place of step() while has_optional_repack(). An obstacle ends this repack, and
  // leaves neither work for later steps nor a repack_obstacle(). Fails only with Code::data_loss.
  // A new request may begin in between. It keeps the copy, but does not wait for it.
  [[nodiscard]] Status step_optional_repack();
  void abandon_optional_repack(std::string_view reason);

  // Call for each transaction of batches.
  void note_write(std::size_t bytes) { written_bytes_ += bytes; }
  // Call before a compaction deletes these rows. A copy that has many of them is given up: it
  // would slow the compaction down, and then free little. A request begins its repack again once.
  void note_compaction(const mvcc::RowSet& rows);
  // Call for the rows that a compaction has deleted.
  void note_drop(std::span<const RowNumber> rows);
  // Call if the disk is full, or before the backend's content is replaced.
  void discard_copy(const std::string& reason);

 private:
  using Time = std::chrono::steady_clock::time_point;

  [[nodiscard]] Result<Next> shrink(const replica::BackendSize& size);
  [[nodiscard]] Next conclude(Next next);
  [[nodiscard]] const char* find_optional_obstacle();
  void begin_copy();
  [[nodiscard]] std::string_view truncate_file();
  void report_obstacle();
  [[nodiscard]] bool is_overdue() const;
  void end_repack();
  [[nodiscard]] const char* find_reader();
  [[nodiscard]] const char* find_obstacle(const replica::BackendSize& size);
  void begin_or_keep_copy(const replica::BackendSize& size);
  [[nodiscard]] bool prefers_copy(const replica::BackendSize& size, std::int64_t surplus_bytes);
  [[nodiscard]] Result<Next> advance_copy();
  [[nodiscard]] bool copy_slices();
  [[nodiscard]] Result<Next> give_up_copy(const SqliteError& error);
  [[nodiscard]] Next install_copy();
  void back_off(const std::string& reason);
  void note_obstacle(const std::string& reason);

  BackendFile& file_;
  Log log_;
  std::chrono::milliseconds grace_period_;
  Trigger trigger_ = Trigger::automatic;
  std::int64_t kept_bytes_ = 0;
  std::int64_t left_bytes_ = 0;          // pages that are freed later wait for the next vacuum
  std::optional<bool> is_copy_cheaper_;  // decided once for each automatic vacuum
  bool is_repacking_ = false;
  bool is_repack_owed_ = false;  // from a request until a repack, or until the request gives up
  bool has_restarted_ = false;   // a compaction has cancelled the request's repack
  bool is_clean_ = false;        // the last request has repacked, and no row was deleted since

  std::unique_ptr<BackendCopy> copy_;
  bool is_copy_optional_ = false;  // only the optional repack needs the last copy that began
  Time copy_begun_;
  Time::duration copy_time_{};     // spent in its slices
  std::size_t written_bytes_ = 0;  // that its slices have yet to make up for
  int failed_copies_ = 0;          // in a row
  Time next_copy_;                 // the end of the backoff after a failed copy

  std::string obstacle_;       // the last one that a step has met
  std::string warned_reason_;  // the last one in the server log
  std::optional<Time> blocked_since_;
  std::string repack_obstacle_;
};

}  // namespace quorate::backend
