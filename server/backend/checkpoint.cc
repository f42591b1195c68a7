#include "server/backend/checkpoint.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <exception>
#include <fcntl.h>
#include <functional>
#include <string>
#include <thread>
#include <utility>

#include <sqlite3.h>

#include "common/ensure.h"
#include "common/fs/descriptor.h"
#include "server/backend/sqlite/gathered_writes.h"

namespace quorate::backend {
namespace {

constexpr std::size_t kSliceBytes = 128 * 1024;

// Lets the writer act just before SQLite syncs one of its files, and measures those syncs.
// Replaces the file's methods while this object lives. Thread: the connection's thread.
class SyncHook {
 public:
  // `before` runs inside SQLite: it must not use `database`, and an exception from it fails the
  // sync. `written` gets the slices that SQLite writes.
  SyncHook(Database& database, DatabaseFile which, std::function<void()> before = {},
           Slices* written = nullptr)
      : hook_{database, which, *this}, before_{std::move(before)}, written_{written} {
    hook_.methods().xSync = sync;
    if (written != nullptr) hook_.methods().xWrite = write;
  }

  [[nodiscard]] bool has_synced() const { return has_synced_; }
  // Without the time of `before`.
  [[nodiscard]] std::chrono::nanoseconds sync_time() const { return sync_time_; }

 private:
  static int sync(sqlite3_file* file, int flags);
  static int write(sqlite3_file* file, const void* bytes, int size, sqlite3_int64 offset);

  FileHook<SyncHook> hook_;
  std::function<void()> before_;
  Slices* written_;
  bool has_synced_ = false;
  std::chrono::nanoseconds sync_time_{};
};

int SyncHook::sync(sqlite3_file* file, int flags) {
  SyncHook& hook = FileHook<SyncHook>::owner_of(file);
  try {
    if (hook.before_) hook.before_();
  } catch (const std::exception&) {  // an exception must not pass through SQLite
    return SQLITE_IOERR_FSYNC;
  }
  const auto begun = std::chrono::steady_clock::now();
  const int code = hook.hook_.call_original<&sqlite3_io_methods::xSync>(flags);
  hook.sync_time_ += std::chrono::steady_clock::now() - begun;
  hook.has_synced_ = code == SQLITE_OK;
  return code;
}

int SyncHook::write(sqlite3_file* file, const void* bytes, int size, sqlite3_int64 offset) {
  SyncHook& hook = FileHook<SyncHook>::owner_of(file);
  const auto begin = static_cast<std::size_t>(offset);
  const std::size_t end = begin + static_cast<std::size_t>(size);
  for (std::size_t at = begin / kSliceBytes; at * kSliceBytes < end; ++at)
    hook.written_->insert(at);
  return hook.hook_.call_original<&sqlite3_io_methods::xWrite>(bytes, size, offset);
}

// A slice without dirty pages takes a microsecond or two. A slower slice was written to the disk,
// and is followed by a pause.
constexpr std::chrono::microseconds kWritten{50};
// A slice may also take long because the disk has stalled, or the process was suspended. No batch
// is committed during the pause, so an equal pause would double the stall.
constexpr std::chrono::nanoseconds kSlicePauseMax = std::chrono::milliseconds{20};

constexpr std::chrono::microseconds kTimePerHeldPage{50};

using Clock = std::chrono::steady_clock;

// Asks the kernel to write the dirty pages of these slices. This is only a hint: the later sync
// makes them durable.
void write_back(int file, const Slices& slices, Clock::time_point deadline) {
  for (const std::size_t slice : slices) {
    const auto begun = Clock::now();
    if (begun >= deadline) break;
    const int done = ::sync_file_range(
        file, static_cast<off_t>(slice * kSliceBytes), kSliceBytes,
        SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
    if (done != 0) break;
    const auto took = Clock::now() - begun;
    if (took > kWritten) std::this_thread::sleep_for(std::min(took, kSlicePauseMax));
  }
}

std::size_t frame_offset(const WriteAhead& pages, std::size_t frame) {
  return write_ahead_offset(frame, pages.page_bytes);
}

Slices unsynced_slices(const WriteAhead& pages) {
  Slices slices;
  const std::size_t last = frame_offset(pages, pages.end) / kSliceBytes;
  for (std::size_t at = frame_offset(pages, pages.synced) / kSliceBytes; at <= last; ++at) {
    slices.insert(at);
  }
  return slices;
}

// Returns how long the sync took.
std::chrono::nanoseconds sync(Database& database, DatabaseFile which) {
  sqlite3_file* const file = file_of(database, which);
  if (file == nullptr) return {};  // nothing was written
  const auto begun = Clock::now();
  if (const int code = file->pMethods->xSync(file, SQLITE_SYNC_NORMAL); code != SQLITE_OK) {
    throw SqliteError{database.path() + ": fsync of the backend failed: " + sqlite3_errstr(code)};
  }
  return Clock::now() - begun;
}

}  // namespace

// The write-ahead file has a header, and then a frame for each page
// (https://sqlite.org/fileformat2.html, section 4.1).
std::size_t write_ahead_offset(std::size_t frame, std::size_t page_bytes) {
  constexpr std::size_t kFileHeaderBytes = 32;
  constexpr std::size_t kFrameHeaderBytes = 24;
  return kFileHeaderBytes + frame * (kFrameHeaderBytes + page_bytes);
}

void sync_backend(Database& database) {
  sync(database, DatabaseFile::main);
}

void sync_write_ahead(Database& database) {
  sync(database, DatabaseFile::write_ahead);
}

// SQLite holds no locks on the write-ahead file (https://sqlite.org/wal.html, "The WAL-index
// file"), so closing a descriptor of it is safe.
GentleCheckpoint::GentleCheckpoint(Database& database, const KeptFile& backend,
                                   const WriteAhead& pages, std::chrono::nanoseconds time_to_spread)
    : database_{database},
      backend_{backend},
      pages_{pages},
      deadline_{Clock::now() + time_to_spread} {
  const Descriptor write_ahead = Descriptor::open(database.path() + "-wal", O_RDONLY);
  write_back(write_ahead.get(), unsynced_slices(pages_), deadline_);
}

bool GentleCheckpoint::copy(FunctionRef<void()> copied) {
  const auto before_sync = [&] {
    copied();
    write_back_copied(pages_.settled);
  };
  const SyncHook write_ahead{database_, DatabaseFile::write_ahead};
  const SyncHook main_file{database_, DatabaseFile::main, before_sync, &copied_};
  GatheredWrites gathered{database_, DatabaseFile::main, pages_.page_bytes};
  const bool is_complete = database_.checkpoint();
  ENSURE(gathered.is_empty());
  sync_time_ = write_ahead.sync_time() + main_file.sync_time();
  is_durable_ = main_file.has_synced();
  return is_complete;
}

// SQLite syncs the main file only if it has copied the last commit, and no file if it has copied
// nothing.
std::chrono::nanoseconds GentleCheckpoint::finish() {
  if (is_durable_) return sync_time_;
  sync_time_ += sync(database_, DatabaseFile::write_ahead);
  write_back_copied(pages_.synced);
  return sync_time_ + sync(database_, DatabaseFile::main);
}

void GentleCheckpoint::write_back_copied(std::size_t first_frame) const {
  // A snapshot may have held up gigabytes, which need time of their own.
  const auto backlog = static_cast<std::int64_t>(pages_.synced - first_frame) * kTimePerHeldPage;
  write_back(backend_.descriptor(), copied_, deadline_ + backlog);
}

}  // namespace quorate::backend
