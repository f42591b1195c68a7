#include "server/backend/checkpoint.h"

#include <chrono>
#include <fcntl.h>
#include <string>
#include <sys/stat.h>
#include <thread>

#include <sqlite3.h>

#include "common/sys/descriptor.h"

namespace quorate::backend {
namespace {

constexpr off_t kSliceBytes = 128 * 1024;
// A slice without dirty pages takes a microsecond or two. A slower slice was written to the disk,
// and is followed by a pause.
constexpr std::chrono::microseconds kWritten{50};

using Clock = std::chrono::steady_clock;

// Asks the kernel to write the file's dirty pages. This is only a hint: the later sync makes them
// durable.
void write_back(int file, Clock::time_point deadline) {
  struct ::stat status {};
  const off_t end = ::fstat(file, &status) == 0 ? status.st_size : 0;
  for (off_t at = 0; at < end; at += kSliceBytes) {
    const auto begun = Clock::now();
    if (begun >= deadline) break;
    const int done = ::sync_file_range(
        file, at, kSliceBytes,
        SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
    if (done != 0) break;
    const auto took = Clock::now() - begun;
    if (took > kWritten) std::this_thread::sleep_for(took);
  }
}

// SQLite holds no locks on the write-ahead file (https://sqlite.org/wal.html, "The WAL-index
// file"), so closing a descriptor of it is safe.
void write_back_write_ahead(const std::string& backend_path, Clock::time_point deadline) {
  const Descriptor file = Descriptor::open(backend_path + "-wal", O_RDONLY);
  if (file.is_open()) write_back(file.get(), deadline);
}

// `which` is SQLITE_FCNTL_FILE_POINTER or SQLITE_FCNTL_JOURNAL_POINTER.
void sync(Database& database, int which) {
  sqlite3_file* file = nullptr;
  if (sqlite3_file_control(database.handle(), "main", which, &file) != SQLITE_OK) {
    database.refuse();
  }
  if (file == nullptr || file->pMethods == nullptr) return;  // not open: nothing was written
  if (file->pMethods->xSync(file, SQLITE_SYNC_NORMAL) != SQLITE_OK) {
    throw SqliteError{database.path() + ": the disk could not make the table durable"};
  }
}

// Turns SQLite's syncs off while this object lives.
class WithoutSyncs {
 public:
  explicit WithoutSyncs(Database& database) : database_{database} {
    database_.execute("PRAGMA synchronous = OFF");
  }
  ~WithoutSyncs() {
    sqlite3_exec(database_.handle(), "PRAGMA synchronous = NORMAL", nullptr, nullptr, nullptr);
  }
  WithoutSyncs(const WithoutSyncs&) = delete;
  WithoutSyncs& operator=(const WithoutSyncs&) = delete;

 private:
  Database& database_;
};

}  // namespace

void sync_backend(Database& database) {
  sync(database, SQLITE_FCNTL_FILE_POINTER);
}

void sync_write_ahead(Database& database) {
  sync(database, SQLITE_FCNTL_JOURNAL_POINTER);
}

bool checkpoint_gently(Database& database, const KeptFile& backend,
                       std::chrono::nanoseconds time_to_spread) {
  const auto deadline = Clock::now() + time_to_spread;
  write_back_write_ahead(database.path(), deadline);
  sync_write_ahead(database);
  bool is_complete = false;
  {
    const WithoutSyncs pause{database};
    is_complete = database.checkpoint();
  }
  write_back(backend.descriptor(), deadline);
  sync_backend(database);
  return is_complete;
}

}  // namespace quorate::backend
