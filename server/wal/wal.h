// The write-ahead log (WAL): stores Raft's entries and hard state durably, in batches.
//
// Thread: the public methods belong to the main thread. The WAL's own thread writes and syncs. It
// combines all waiting batches into one write and one fdatasync (group commit).
//
//   append -> wal thread: waits while a group is written -> encode, write, sync -> main: durable
//
// With a single client, the switch of threads only adds latency, so append() may write the batch
// itself.
//
// format.h describes the bytes, and what a crash can leave of them.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "common/callback.h"
#include "common/clock.h"
#include "common/executor.h"
#include "common/fs/disk.h"
#include "common/log/log.h"
#include "common/result.h"
#include "common/stop_process.h"
#include "common/sys/pulse.h"
#include "common/thread_checker.h"
#include "server/raft/node.h"
#include "server/wal/contents.h"

namespace quorate::wal {

enum class Sync : std::uint8_t { on, off };  // off: --unsafe-no-fsync

struct Options {
  std::filesystem::path dir;
  // More only for a batch that does not fit. A WAL that becomes busy fills about three segments
  // with zeros beyond the entries that it holds, and each change of the segment takes three syncs.
  std::uint64_t segment_bytes_max = 16 << 20;
  // Segments start small, so that a little-used WAL takes little space. The first segment has this
  // size. They double while they fill quickly, up to the maximum.
  std::uint64_t segment_bytes_first = 256 * 1024;
  Sync sync = Sync::on;
};

// The thread that writes a batch.
enum class WrittenBy : std::uint8_t {
  log,     // the wal thread
  caller,  // before append() returns, if nothing else is under way and the disk has been quick
};

// The WAL's dependencies. All of them must outlive the WAL.
struct Surroundings {
  Disk& disk;
  Executor& executor;
  const Clock& clock;  // for WriteStats
  Log log = {};
  // The executor that writes; null: the WAL starts its own thread. A simulation sets it, and runs
  // the posted work itself or drops it to simulate a crash.
  Executor* worker = nullptr;
  // Called with a message when a write or sync fails. It returns only in a simulation; the WAL then
  // does nothing more.
  std::function<void(std::string_view)> stop = stop_process;
  // Called on the writing thread when the disk is full. True if it has freed some space.
  std::function<bool()> free_space = [] { return false; };
};

// The cost of a write, for metrics. If several batches share one write, the first batch reports
// their number and the cost, and the others report zeros.
struct WriteStats {
  std::uint32_t appends = 0;
  std::uint64_t bytes = 0;
  std::chrono::nanoseconds write_time{};
  std::chrono::nanoseconds sync_time{};
};

class Wal {
 public:
  // True if `dir` holds a WAL, or cannot be read. open() then reports the reason.
  static bool exists(Disk& disk, const std::filesystem::path& dir);
  // Creates a WAL, durably. The directory may be missing, but its parent must exist. Other files in
  // the directory are left alone. Code::already_exists: there is a WAL.
  static Result<std::unique_ptr<Wal>> create(const Surroundings& around, const Options& options,
                                             const Identity& identity);
  struct Opened;
  // Reads everything, cuts a torn tail, refuses corruption with file and offset (Code::data_loss).
  // Everything it returns is durable. Code::not_found: no WAL; failed_precondition: it is in use.
  static Result<Opened> open(const Surroundings& around, const Options& options);

  // If the WAL has its own thread, waits until everything appended is durable. The callbacks have
  // been posted by then.
  ~Wal();

  // Appends the batch atomically: after a crash, all of it is there or none. `durable` runs on the
  // main thread once this batch and all earlier ones are on the disk, in the order of the calls. A
  // failed write or sync stops the process, because the disk's content is then unknown.
  // Requires: the entries are consecutive, and continue the WAL or the batch's snapshot. They
  // overwrite no released entry.
  void append(raft::Persist batch, Callback<void(const WriteStats&)> durable,
              WrittenBy by = WrittenBy::log);

  // Call when the backend durably holds everything up to `index`. Segments without later entries
  // are recycled.
  // Requires: the WAL holds `index` durably too (raft hands out nothing else to apply).
  void release(Index index);

  // These two remove the bytes of all entries so far from the disk. `done` runs on the main thread.
  //
  // Begins a new segment in a new file, and deletes the preallocated files, which may be recycled
  // segments. The earlier segments are now sealed: they will be deleted, and not recycled. Reports
  // the last entry in them. Fails if the disk is full.
  void seal(Callback<void(Result<Index>)> done);
  // Releases the sealed segments. Only the witness stays (witness.h). Fails if a segment remains,
  // because of keep_after() or a full disk.
  // Requires: the last seal() has succeeded, and its index may be released.
  void erase_sealed(Callback<void(Status)> done);

  // Entries after this index stay readable when they are released, until the WAL is closed.
  // Nothing: none does. A full disk may drop them sooner; fetch() then fails.
  void keep_after(std::optional<Index> index);
  // Reads on a thread of its own. `done` runs on the main thread. Requires: the entries are
  // durable.
  void fetch(const raft::Fetch& fetch, Callback<void(Result<std::vector<raft::Entry>>)> done);

  // For a disk with little free space: new segments get at most this size. The WAL removes much
  // larger preallocated files, and ends a much larger segment early so that it can be released.
  void limit_segments(std::uint64_t bytes_max);

  // Call about once a second. When little is written, removes the large files left from a busy
  // time.
  void tick();

  // The size of all segments and preallocated files, as of the last write.
  [[nodiscard]] std::uint64_t disk_bytes() const;

  // True while writes wait for disk space. Thread: any thread.
  [[nodiscard]] bool is_out_of_space() const;

  // Of the wal thread. It lives as long as the WAL. Requires: the WAL has its own thread.
  [[nodiscard]] const Pulse& pulse() const;

  void dump(std::ostream& out) const;

 private:
  struct State;
  explicit Wal(std::shared_ptr<State> state);

  mutable ThreadChecker thread_checker_;
  std::shared_ptr<State> state_;  // shared with the tasks posted to the wal thread
};

struct Wal::Opened {
  std::unique_ptr<Wal> wal;
  Contents contents;
};

}  // namespace quorate::wal
