#include "server/datadir/snapshot/snapshot_receiver.h"

#include <cerrno>
#include <fcntl.h>
#include <optional>
#include <unistd.h>
#include <utility>

#include "common/crc32c.h"
#include "common/ensure.h"
#include "common/fs/held_directory.h"
#include "common/fs/parent_directories.h"
#include "common/fs/posix_disk.h"
#include "common/function_ref.h"
#include "common/rng.h"
#include "common/sys/disk_space.h"
#include "common/text/go_text.h"
#include "common/text/hex.h"
#include "server/backend/snapshot/sqlite_snapshot.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/datadir/snapshot/convert_snapshot.h"
#include "server/datadir/snapshot/finish_backend.h"

namespace quorate::datadir {
namespace fs = std::filesystem;

namespace {

constexpr const char* kBackend = "table.db";
constexpr std::uint64_t kBytesPerSpaceCheck = std::uint64_t{16} << 20;

Error receiving_failed(const char* what, const fs::path& path) {
  const Code code =
      errno == ENOSPC || errno == EDQUOT ? Code::resource_exhausted : Code::unavailable;
  return {code, std::string{what} + " " + path.string() + ": " + go_errno(errno)};
}

// Parses the index from the name of a finished snapshot, or of a file that SQLite put beside it.
std::optional<Index> index_in(const fs::path& file) {
  const std::string name = file.filename().string();
  const auto dash = name.find('-');
  const auto dot = name.find(".db");
  if (dash == std::string::npos || dot == std::string::npos || dot < dash) return {};
  const auto index = parse_hex(std::string_view{name}.substr(dash + 1, dot - dash - 1));
  return index ? std::optional{Index{*index}} : std::nullopt;
}

// Also removes the directory, if it is empty afterwards.
void remove_if(const fs::path& directory, FunctionRef<bool(const fs::path&)> is_useless) {
  if (const auto items = PosixDisk{}.list(directory)) {
    for (const DirItem& item : *items) {
      const fs::path path = directory / item.name;
      if (!is_useless(path) || held::unlink(path.c_str()) == 0 || errno != EISDIR) continue;
      remove_if(path, [](const fs::path&) { return true; });
    }
  }
  held::rmdir(directory.c_str());
}

}  // namespace

SnapshotReceiver::SnapshotReceiver(const Layout& place, raft::SnapshotMeta snapshot,
                                   replica::SnapshotFormat format, std::string document,
                                   const std::atomic<bool>& is_cancelled)
    : place_{place},
      snapshot_{std::move(snapshot)},
      format_{format},
      document_{std::move(document)},
      is_cancelled_{is_cancelled} {}

SnapshotReceiver::~SnapshotReceiver() {
  file_.close();
  if (directory_.empty()) return;
  ENSURE(directory_.parent_path() == place_.received);
  remove_if(directory_, [](const fs::path&) { return true; });
}

Status SnapshotReceiver::begin() {
  ENSURE(!file_.is_open());
  if (const Status made = make_with_parents(place_.received); !made) return made;
  const fs::path name = place_.received / to_hex(random_seed());
  if (held::mkdir(name.c_str(), S_IRWXU) != 0)
    return receiving_failed("cannot create directory", name);
  directory_ = name;
  const fs::path path = incoming_file();
  file_ = Descriptor::open(path, O_WRONLY | O_CREAT | O_EXCL);
  if (!file_.is_open()) return receiving_failed("cannot create", path);
  // Leave space for the file's head, which arrives last.
  if (format_ == replica::SnapshotFormat::sqlite)
    ::lseek(file_.get(), backend::kBackendHeadBytes, SEEK_SET);
  return check_space();
}

Status SnapshotReceiver::check_space() {
  unchecked_bytes_ = 0;
  const auto space = disk_space(file_.get());
  // The snapshot may use most of the reserve: until it is installed, no delete can free any space.
  if (!space || space->free_bytes >= space->kept_bytes / 4 + kBytesPerSpaceCheck) return {};
  return Error{Code::resource_exhausted, "no space left on device"};
}

Status SnapshotReceiver::append(std::string_view chunk) {
  ENSURE(!is_finished_);
  if (const Status still = go_on(); !still) return still;
  if (directory_.empty()) {
    if (const Status begun = begin(); !begun) return begun;
  }
  unchecked_bytes_ += chunk.size();
  if (unchecked_bytes_ >= kBytesPerSpaceCheck) {
    if (const Status space = check_space(); !space) return space;
    // Start writing to the disk now, so that the final sync has little left to do.
    if (format_ == replica::SnapshotFormat::sqlite)
      ::sync_file_range(file_.get(), 0, 0, SYNC_FILE_RANGE_WRITE);
  }
  hash_ = crc32c(hash_, chunk);
  return write_all(file_.get(), chunk) ? Status{}
                                       : receiving_failed("cannot write", incoming_file());
}

Status SnapshotReceiver::finish() {
  ENSURE(!is_finished_);
  is_finished_ = true;
  if (directory_.empty()) return Error{Code::data_loss, "the snapshot is empty"};
  // Keep the file open until it is synced: the kernel reports a failed write only to descriptors
  // that were open at the time. Close it before anybody else uses the backend: see
  // backend/sqlite/kept_file.h.
  try {
    if (const Status made = make_backend(); !made) return made;
  } catch (const backend::SqliteError& error) {
    if (error.cause() == backend::SqliteError::Cause::corrupt) {
      return Error{Code::data_loss, error.what()};
    }
    const bool is_full = error.cause() == backend::SqliteError::Cause::full;
    return Error{is_full ? Code::resource_exhausted : Code::unavailable, error.what()};
  }
  file_.close();
  PosixDisk disk;
  const fs::path backend = received_backend(place_, snapshot_.index, snapshot_.term);
  ENSURE(backend.parent_path() == place_.received);  // the directory that is synced
  if (const Status moved = disk.rename(directory_ / kBackend, backend); !moved) return moved;
  return disk.sync_dir(place_.received);
}

Status SnapshotReceiver::go_on() const {
  if (!is_cancelled_) return {};
  return Error{Code::cancelled, "the snapshot was aborted"};
}

fs::path SnapshotReceiver::incoming_file() const {
  return directory_ / (format_ == replica::SnapshotFormat::sqlite ? kBackend : "image");
}

Status SnapshotReceiver::make_backend() const {
  const fs::path backend = directory_ / kBackend;
  if (format_ == replica::SnapshotFormat::sqlite) {
    return finish_backend(backend, hash_, snapshot_, is_cancelled_);
  }
  return convert_snapshot(incoming_file(), document_, snapshot_, backend,
                          [this] { return go_on(); });
}

fs::path received_backend(const Layout& place, Index index, Term term) {
  return place.received / (to_hex(term.value()) + '-' + to_hex(index.value()) + ".db");
}

void remove_received(const Layout& place, Index index) {
  remove_if(place.received, [&](const fs::path& path) {
    const auto at = index_in(path);
    return at && *at <= index;
  });
}

void remove_all_received(const Layout& place) {
  remove_if(place.received, [](const fs::path&) { return true; });
}

}  // namespace quorate::datadir
