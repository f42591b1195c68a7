#include "server/backend/snapshot/sqlite_snapshot.h"

#include <algorithm>
#include <limits>
#include <utility>

#include <sqlite3.h>

#include "common/byte_order.h"
#include "common/crc32c.h"
#include "server/backend/tables/manifest.h"

namespace quorate::backend {
namespace {

constexpr std::size_t kBackendChunkBytes = 128 * 1024;
constexpr int kPagesPerStep = 32;

}  // namespace

SqliteSnapshot::SqliteSnapshot(const std::string& backend_path)
    : backend_{backend_path, Database::Access::scan},
      moment_{backend_},
      sink_{[this](std::uint64_t offset, std::string_view bytes) { return take(offset, bytes); }} {
  // The transaction sees the state at its first read. A backup normally restarts when somebody
  // writes to its source, but not inside a transaction
  // (https://sqlite.org/c3ref/backup_finish.html).
  file_bytes_ = static_cast<std::uint64_t>(backend_.number("PRAGMA page_count")) *
                static_cast<std::uint64_t>(backend_.number("PRAGMA page_size"));
  verify_tables(backend_);
  head_.resize(std::min<std::uint64_t>(file_bytes_, kBackendHeadBytes));
  copy_ = sqlite3_backup_init(sink_.handle(), "main", backend_.handle(), "main");
  if (copy_ == nullptr) throw SqliteError{backend_path + ": " + sqlite3_errmsg(sink_.handle())};
}

SqliteSnapshot::~SqliteSnapshot() {
  if (copy_ != nullptr) sqlite3_backup_finish(copy_);
}

std::string SqliteSnapshot::next() {
  if (copy_ == nullptr) return {};
  chunk_.reserve(kBackendChunkBytes);
  while (copy_ != nullptr && chunk_.size() < kBackendChunkBytes) copy_some();
  const bool is_last = copy_ == nullptr;
  check_rows(is_last ? std::numeric_limits<std::size_t>::max() : chunk_.size());
  if (is_last) add_head();
  hash_ = crc32c(hash_, chunk_);
  if (is_last) {
    chunk_.resize(chunk_.size() + sizeof hash_);
    put_little_endian(hash_, &chunk_[chunk_.size() - sizeof hash_]);
  }
  return std::exchange(chunk_, {});
}

// After a failure, every later call fails too.
void SqliteSnapshot::copy_some() {
  const int step = sqlite3_backup_step(copy_, kPagesPerStep);
  if (step == SQLITE_OK && sink_.flush()) return;
  if (step == SQLITE_DONE && sqlite3_backup_finish(std::exchange(copy_, nullptr)) == SQLITE_OK)
    return;
  throw SqliteError{backend_.path() + ": the copy failed: " +
                    sqlite3_errstr(step == SQLITE_OK ? SQLITE_IOERR : step)};
}

// The check keeps pace with the copy, so it finds most pages in the page cache. A row counts less
// than it takes in the file, so the check ends first.
void SqliteSnapshot::check_rows(std::size_t bytes) {
  constexpr std::size_t kRowBytesMin = 16;
  std::size_t checked = 0;
  rows_.resume([&](const RowScan::Row& row) {
    checked += kRowBytesMin + row.key_bytes + row.value_bytes;
    return checked < bytes ? RowScan::Then::go_on : RowScan::Then::pause;
  });
}

// SQLite skips its lock page, which lies at 1 GiB. That page is all zeros, so fill the gap.
bool SqliteSnapshot::take(std::uint64_t offset, std::string_view bytes) {
  if (offset + bytes.size() <= kBackendHeadBytes) {
    if (offset + bytes.size() > head_.size()) return false;
    std::ranges::copy(bytes, head_.begin() + static_cast<std::ptrdiff_t>(offset));
    return true;
  }
  if (offset < end_ || offset - end_ > kBackendHeadBytes) return false;
  chunk_.append(offset - end_, '\0');
  chunk_ += bytes;
  end_ = offset + bytes.size();
  return true;
}

void SqliteSnapshot::add_head() {
  if (end_ != std::max<std::uint64_t>(file_bytes_, kBackendHeadBytes)) {
    throw SqliteError{backend_.path() + ": the copy and the backend differ in size"};
  }
  chunk_ += head_;
}

}  // namespace quorate::backend
