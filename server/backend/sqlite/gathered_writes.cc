#include "server/backend/sqlite/gathered_writes.h"

#include <algorithm>
#include <utility>

#include "common/byte_order.h"

namespace quorate::backend {
namespace {

// SQLite's default VFS writes less than 128 KiB at once.
constexpr std::size_t kGatheredBytesMax = 124 << 10;
// https://sqlite.org/fileformat2.html, section 4.1.
constexpr std::size_t kWriteAheadHeadBytes = 32;
constexpr std::size_t kFrameHeadBytes = 24;
constexpr std::size_t kCommitMarkAt = 4;

}  // namespace

GatheredWrites::GatheredWrites(Database& database, DatabaseFile which, std::size_t page_bytes)
    : hook_{database, which, *this},
      frame_bytes_{which == DatabaseFile::main ? 0 : kFrameHeadBytes + page_bytes} {
  using Methods = sqlite3_io_methods;
  hook_.methods().xWrite = on_write;
  hook_.methods().xShmLock = on_lock;
  hook_.methods().xFileControl = on_control;
  hook_.methods().xRead = after_flush<&Methods::xRead, void*, int, sqlite3_int64>;
  hook_.methods().xSync = after_flush<&Methods::xSync, int>;
  hook_.methods().xTruncate = after_flush<&Methods::xTruncate, sqlite3_int64>;
  hook_.methods().xFileSize = after_flush<&Methods::xFileSize, sqlite3_int64*>;
  buffer_.reserve(kGatheredBytesMax);
  if (which != DatabaseFile::main) return;  // the main file is always open
  sqlite3_int64 file_bytes = 0;
  if (hook_.call_original<&Methods::xFileSize>(&file_bytes) != SQLITE_OK) return;
  gathered_end_ = static_cast<std::uint64_t>(file_bytes);
}

template <auto Method, class... Args>
int GatheredWrites::after_flush(sqlite3_file* file, Args... args) {
  GatheredWrites& self = Hook::owner_of(file);
  const int code = self.flush();
  return code == SQLITE_OK ? self.hook_.call_original<Method>(args...) : code;
}

int GatheredWrites::on_write(sqlite3_file* file, const void* bytes, int size,
                             sqlite3_int64 offset) {
  return Hook::owner_of(file).write(
      {static_cast<const char*>(bytes), static_cast<std::size_t>(size)},
      static_cast<std::uint64_t>(offset));
}

// A checkpoint tries the readers' locks before it writes (https://sqlite.org/walformat.html).
int GatheredWrites::on_lock(sqlite3_file* file, int offset, int count, int flags) {
  GatheredWrites& self = Hook::owner_of(file);
  const int code = self.hook_.call_original<&sqlite3_io_methods::xShmLock>(offset, count, flags);
  if (code != SQLITE_OK) self.is_gathering_ = false;
  return code;
}

// SQLite leaves out the sync if another connection has committed during the checkpoint. It ignores
// the result of this call, so bytes that cannot be written stay in the buffer, for the sync.
int GatheredWrites::on_control(sqlite3_file* file, int operation, void* argument) {
  GatheredWrites& self = Hook::owner_of(file);
  if (operation == SQLITE_FCNTL_CKPT_DONE) {
    std::string unwritten = self.buffer_;
    if (self.flush() != SQLITE_OK) self.buffer_ = std::move(unwritten);
  }
  return self.hook_.call_original<&sqlite3_io_methods::xFileControl>(operation, argument);
}

// The buffer of a write-ahead file begins with a frame, and is full only where another one begins.
int GatheredWrites::write(std::string_view bytes, std::uint64_t offset) {
  const bool may_begin = is_at_frame(offset);
  const bool is_full =
      may_begin && buffer_.size() + std::max(bytes.size(), frame_bytes_) > kGatheredBytesMax;
  if (is_full || offset != offset_ + buffer_.size() || offset >= gathered_end_) {
    if (const int code = flush(); code != SQLITE_OK) return code;
  }
  if (!is_gathering_ || (buffer_.empty() && !may_begin)) {
    return hook_.call_original<&sqlite3_io_methods::xWrite>(static_cast<const void*>(bytes.data()),
                                                            static_cast<int>(bytes.size()),
                                                            static_cast<sqlite3_int64>(offset));
  }
  if (buffer_.empty()) offset_ = offset;
  buffer_ += bytes;
  if (!ends_commit()) return SQLITE_OK;
  is_gathering_ = false;  // SQLite may still correct the checksums of earlier frames
  return flush();
}

int GatheredWrites::flush() {
  if (buffer_.empty()) return SQLITE_OK;
  const int code = hook_.call_original<&sqlite3_io_methods::xWrite>(
      static_cast<const void*>(buffer_.data()), static_cast<int>(buffer_.size()),
      static_cast<sqlite3_int64>(offset_));
  buffer_.clear();
  return code;
}

bool GatheredWrites::is_at_frame(std::uint64_t offset) const {
  return frame_bytes_ == 0 ||
         (offset >= kWriteAheadHeadBytes && (offset - kWriteAheadHeadBytes) % frame_bytes_ == 0);
}

bool GatheredWrites::ends_commit() const {
  if (frame_bytes_ == 0 || buffer_.size() % frame_bytes_ != 0) return false;
  return get_big_endian<std::uint32_t>(&buffer_[buffer_.size() - frame_bytes_ + kCommitMarkAt]) !=
         0;
}

}  // namespace quorate::backend
