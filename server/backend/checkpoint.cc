#include "server/backend/checkpoint.h"

#include <array>
#include <chrono>
#include <fcntl.h>
#include <set>
#include <string>
#include <thread>

#include <sqlite3.h>

#include "common/byte_order.h"
#include "common/sys/descriptor.h"

namespace quorate::backend {
namespace {

constexpr std::size_t kSliceBytes = 128 * 1024;
// A slice without dirty pages takes a microsecond or two. A slower slice was written to the disk,
// and is followed by a pause.
constexpr std::chrono::microseconds kWritten{50};

constexpr std::chrono::microseconds kTimePerHeldPage{50};

using Clock = std::chrono::steady_clock;

using Slices = std::set<std::size_t>;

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
    if (took > kWritten) std::this_thread::sleep_for(took);
  }
}

// The write-ahead file has a header, and then a frame for each page. A frame's header begins with
// the page's number in the main file (https://sqlite.org/fileformat2.html, section 4.1).
std::size_t frame_offset(const WriteAhead& pages, std::size_t frame) {
  constexpr std::size_t kFileHeaderBytes = 32;
  constexpr std::size_t kFrameHeaderBytes = 24;
  return kFileHeaderBytes + frame * (kFrameHeaderBytes + pages.page_bytes);
}

Slices unsynced_slices(const WriteAhead& pages) {
  Slices slices;
  const std::size_t last = frame_offset(pages, pages.end) / kSliceBytes;
  for (std::size_t at = frame_offset(pages, pages.synced) / kSliceBytes; at <= last; ++at) {
    slices.insert(at);
  }
  return slices;
}

// The slices of the main file to which the frames from `first` on belong. Trying every slice would
// take longer the larger the file is.
Slices copied_slices(int write_ahead, const WriteAhead& pages, std::size_t first) {
  Slices slices;
  std::array<char, sizeof(std::uint32_t)> number{};
  for (std::size_t frame = first; frame < pages.end; ++frame) {
    if (read_all_at(write_ahead, frame_offset(pages, frame), number) != number.size()) break;
    const std::size_t page = get_big_endian<std::uint32_t>(number.data());
    if (page > 0) slices.insert((page - 1) * pages.page_bytes / kSliceBytes);
  }
  return slices;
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

bool checkpoint_gently(Database& database, const KeptFile& backend, const WriteAhead& pages,
                       FunctionRef<bool()> copy, std::chrono::nanoseconds time_to_spread) {
  const auto deadline = Clock::now() + time_to_spread;
  // SQLite holds no locks on the write-ahead file (https://sqlite.org/wal.html, "The WAL-index
  // file"), so closing a descriptor of it is safe.
  const Descriptor write_ahead = Descriptor::open(database.path() + "-wal", O_RDONLY);
  write_back(write_ahead.get(), unsynced_slices(pages), deadline);
  sync_write_ahead(database);
  bool is_complete = false;
  {
    const WithoutSyncs pause{database};
    is_complete = copy();
  }
  const std::size_t first = is_complete ? pages.settled : pages.synced;
  // A snapshot may have held up gigabytes, which need time of their own.
  const auto backlog = static_cast<std::int64_t>(pages.synced - first) * kTimePerHeldPage;
  write_back(backend.descriptor(), copied_slices(write_ahead.get(), pages, first),
             deadline + backlog);
  sync_backend(database);
  return is_complete;
}

}  // namespace quorate::backend
