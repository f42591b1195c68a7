#include "server/backend/sqlite/retrying_files.h"

#include <cerrno>
#include <chrono>
#include <cstddef>
#include <thread>

#include <sqlite3.h>

#include "server/backend/sqlite/side_files.h"
#include "server/backend/sqlite/vfs_layer.h"

namespace quorate::backend {
namespace {

constexpr int kReadAttempts = 3;
constexpr std::chrono::milliseconds kReadPause{10};

thread_local std::uint64_t failed_read_count = 0;

// SQLite allocates this behind the default VFS's file.
struct RetryState {
  sqlite3_io_methods methods;  // the file's own, except for xRead, xWrite and xTruncate
  decltype(sqlite3_io_methods::xRead) read;
  decltype(sqlite3_io_methods::xWrite) write;
};

std::size_t retry_state_offset() {
  static const auto bytes = static_cast<std::size_t>(sqlite3_vfs_find(nullptr)->szOsFile);
  return (bytes + alignof(RetryState) - 1) / alignof(RetryState) * alignof(RetryState);
}

RetryState& retry_state(sqlite3_file* file) {
  return *static_cast<RetryState*>(
      static_cast<void*>(reinterpret_cast<char*>(file) + retry_state_offset()));
}

int read_with_retries(sqlite3_file* file, void* into, int count, sqlite3_int64 at) {
  for (int attempt = 1;; ++attempt) {
    const int code = retry_state(file).read(file, into, count, at);
    if (code != SQLITE_IOERR_CORRUPTFS && code != SQLITE_IOERR_READ) return code;
    if (attempt == kReadAttempts) break;
    std::this_thread::sleep_for(kReadPause);
  }
  ++failed_read_count;
  return SQLITE_IOERR_READ;
}

int write_within_quota(sqlite3_file* file, const void* bytes, int count, sqlite3_int64 at) {
  const int code = retry_state(file).write(file, bytes, count, at);
  return code == SQLITE_IOERR_WRITE && errno == EDQUOT ? SQLITE_FULL : code;
}

int open_with_retries(sqlite3_vfs* /*files*/, const char* name, sqlite3_file* file, int flags,
                      int* flags_out) {
  sqlite3_vfs* const system = sqlite3_vfs_find(nullptr);
  const int opened = system->xOpen(system, name, file, flags, flags_out);
  if (opened != SQLITE_OK || file->pMethods == nullptr) return opened;
  RetryState& state = retry_state(file);
  state = {*file->pMethods, file->pMethods->xRead, file->pMethods->xWrite};
  state.methods.xRead = read_with_retries;
  state.methods.xWrite = write_within_quota;
  keep_write_ahead_nonempty(name, state.methods);
  file->pMethods = &state.methods;
  return SQLITE_OK;
}

}  // namespace

const char* retrying_files() {
  static VfsLayer layer{"retrying", *sqlite3_vfs_find(nullptr),
                        retry_state_offset() + sizeof(RetryState), open_with_retries};
  return layer.name();
}

std::uint64_t failed_reads() {
  return failed_read_count;
}

}  // namespace quorate::backend
