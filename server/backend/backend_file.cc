#include "server/backend/backend_file.h"

#include <cerrno>
#include <chrono>
#include <mutex>
#include <utility>

#include "common/fs/held_directory.h"
#include "server/backend/backend_copy.h"
#include "server/backend/checkpoint.h"
#include "server/backend/snapshot/replace_backend.h"

namespace quorate::backend {
namespace {

bool has_no_frames(const std::string& write_ahead) {
  struct ::stat status {};
  if (held::stat(write_ahead.c_str(), &status) != 0) return errno == ENOENT;
  return std::cmp_less_equal(status.st_size, write_ahead_offset(0, 0));
}

// A program may have opened the file just before the rename. The lock stays until it has given up.
// The last close frees the file's blocks, which takes seconds for gigabytes.
void close_replaced(const std::stop_token& stop, std::shared_ptr<KeptFile> file) {
  while (!stop.stop_requested() && file->is_open_elsewhere()) {
    std::this_thread::sleep_for(std::chrono::milliseconds{100});
  }
  file.reset();
}

}  // namespace

BackendFile::BackendFile(Options options, MappedRows* mapped, PauseReaders pause_readers)
    : options_{std::move(options)}, mapped_{mapped}, pause_readers_{std::move(pause_readers)} {
  BackendCopy::remove_leftover(path());  // first, because the disk may be full
  file_ = std::make_shared<KeptFile>(path());
  (void)writer();
}

BackendWriter& BackendFile::writer() {
  if (!writer_) writer_.emplace(options_, mapped_, file_).resume(position_);
  return *writer_;
}

void BackendFile::forget_pages() {
  if (writer_) writer_->forget_pages();
}

bool BackendFile::try_replace(const std::string& successor) {
  writer().truncate_write_ahead();  // the slow part of a close, while the readers still run
  position_ = writer().position();
  bool is_replaced = false;
  const auto replace = [&] {
    const std::lock_guard no_new_connections{Database::opening_mutex()};
    writer_.reset();
    is_replaced = try_rename(successor);
    (void)writer();
  };
  pause_readers_ ? pause_readers_(replace) : replace();
  return is_replaced;
}

// The last connection to close has emptied the write-ahead file, unless its checkpoint failed.
bool BackendFile::try_rename(const std::string& successor) {
  const bool is_complete = file_->try_lock() && has_no_frames(path() + "-wal");
  if (is_complete) remove_journals(path());
  if (!is_complete || file_->is_open_elsewhere() ||
      held::rename(successor.c_str(), path().c_str()) != 0) {
    file_->unlock();
    return false;
  }
  sync_rename(successor, path());
  closer_ = std::jthread{close_replaced, std::exchange(file_, std::make_shared<KeptFile>(path()))};
  return true;
}

}  // namespace quorate::backend
