#include "server/backend/backend_file.h"

#include <cerrno>
#include <chrono>
#include <fcntl.h>
#include <mutex>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

#include "common/error_cause.h"
#include "common/fs/durable.h"
#include "common/text/go_text.h"
#include "server/backend/backend_copy.h"
#include "server/backend/checkpoint.h"
#include "server/backend/snapshot/replace_backend.h"
#include "server/backend/sqlite/side_files.h"

namespace quorate::backend {
namespace {

// True if no frame of this write-ahead file can reach the next database, not even after a crash.
bool is_durably_empty(const std::string& write_ahead) {
  const Descriptor file = Descriptor::open(write_ahead, O_RDONLY);
  if (!file.is_open() && errno == ENOENT) {
    return sync_directory(parent_of(write_ahead)) == DirectorySync::done;
  }
  struct ::stat status {};
  return ::fstat(file.get(), &status) == 0 &&
         std::cmp_less_equal(status.st_size, write_ahead_offset(0, 0)) && ::fsync(file.get()) == 0;
}

// A program may have opened the file just before the rename. The lock stays until it has given up.
// Freeing 2 GB at once held up the WAL's fsync for half a second, on ext4 with `discard`.
void free_replaced(const std::stop_token& stop, const std::shared_ptr<KeptFile>& file) {
  constexpr off_t kStepBytes = off_t{16} << 20;
  const int descriptor = file->descriptor();
  KeptFile::Others others{};
  while ((others = file->other_descriptors()) == KeptFile::Others::some && !stop.stop_requested()) {
    std::this_thread::sleep_for(std::chrono::milliseconds{100});
  }
  struct ::stat status {};
  if (others != KeptFile::Others::none || ::fstat(descriptor, &status) != 0) return;
  if (status.st_nlink > 0) return;  // somebody's hard link
  for (off_t bytes = status.st_size - kStepBytes; bytes > 0; bytes -= kStepBytes) {
    if (stop.stop_requested() || ::ftruncate(descriptor, bytes) != 0) return;
    ::fsync(descriptor);
  }
}

}  // namespace

BackendFile::BackendFile(Options options, MappedRows* mapped, PauseReaders pause_readers)
    : options_{std::move(options)}, mapped_{mapped}, pause_readers_{std::move(pause_readers)} {
  BackendCopy::remove_leftover(path());  // first, because the disk may be full
  file_ = std::make_shared<KeptFile>(path());
  (void)writer();
}

BackendWriter& BackendFile::writer() {
  if (unsynced_rename_) sync_rename();
  if (!writer_) writer_.emplace(options_, mapped_, file_).resume(position_);
  return *writer_;
}

void BackendFile::forget_pages() {
  if (writer_) writer_->forget_pages();
}

// The -wal and -shm files stay, because a full disk might not let SQLite create them again. The
// last connection to close empties the first, and the next one to open resets the second.
Status BackendFile::try_replace(const std::string& successor, IfUnknown if_unknown) {
  writer().truncate_write_ahead();  // the slow part of a close, while the readers still run
  writer().database().execute("PRAGMA journal_size_limit = 0");
  keep_side_files(writer().database().handle());
  position_ = writer().position();
  Status replaced;
  const auto replace = [&] {
    const std::lock_guard no_new_connections{Database::opening_mutex()};
    writer_.reset();
    replaced = try_rename(successor, if_unknown);
    file_->unlock();
    (void)writer();
  };
  pause_readers_ ? pause_readers_(replace) : replace();
  return replaced;
}

Status BackendFile::try_rename(const std::string& successor, IfUnknown if_unknown) {
  const auto refusal = [](std::string reason) {
    return Error{Code::unavailable, std::move(reason)};
  };
  const Error in_use = caused_by(ErrorCause::file_in_use, Code::unavailable, kFileInUse);
  auto next = std::make_shared<KeptFile>(Descriptor::open(successor, O_RDWR));
  if (next->descriptor() < 0 || !next->try_lock())
    return refusal(successor + ": " + go_errno(errno));
  if (!file_->try_lock()) return in_use;
  if (!is_durably_empty(path() + "-wal")) return refusal("the last checkpoint was incomplete");
  const KeptFile::Others others = file_->other_descriptors();
  if (others == KeptFile::Others::some ||
      (others == KeptFile::Others::unknown && if_unknown == IfUnknown::refuse)) {
    return in_use;
  }
  if (!rename_to_backend(successor, path())) {
    return refusal("renaming " + successor + ": " + go_errno(errno));
  }
  unsynced_rename_ = Rename{successor, std::exchange(file_, std::move(next))};
  return {};
}

void BackendFile::sync_rename() {
  sync_folder_of(path());
  sync_folder_of(unsynced_rename_->from);
  closer_ = std::jthread{free_replaced, std::move(unsynced_rename_->replaced)};
  unsynced_rename_.reset();
}

}  // namespace quorate::backend
