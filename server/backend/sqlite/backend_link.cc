#include "server/backend/sqlite/backend_link.h"

#include <cerrno>
#include <fcntl.h>
#include <optional>
#include <string>
#include <string_view>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

#include "common/fs/change_owner.h"
#include "common/fs/descriptor.h"
#include "common/fs/held_directory.h"

namespace quorate::backend {
namespace {

// https://sqlite.org/fileformat2.html, section 4.1. SQLite checks the version only if the rest of
// the header is valid, and something follows it.
constexpr std::size_t kWriteAheadHeaderBytes = 32;
constexpr std::string_view kStopperHeader{
    "\x37\x7f\x06\x83"                                  // magic number
    "\x00\x00\x00\x00"                                  // version 0
    "\x00\x00\x10\x00"                                  // page size
    "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"  // sequence number and salts
    "\x15\x7b\x40\x8f\xbb\xf8\x64\x18",                 // checksum
    kWriteAheadHeaderBytes};
constexpr std::string_view kStopperText =
    "\nThis file keeps SQLite from opening snap/db, where it would miss the newest writes.\n"
    "Open member/table.db instead. In a copy that has only snap/, you may delete this file.\n";

std::string write_ahead_of(const std::filesystem::path& database) {
  return database.native() + "-wal";
}

std::filesystem::path next_link_of(std::filesystem::path backend) {
  return backend += "-link";
}

// Does not follow a symbolic link.
std::optional<struct ::stat> regular_file_at(const std::filesystem::path& path) {
  const PathAt at{path.native()};
  struct ::stat status {};
  if (::fstatat(at.directory(), at.name(), &status, AT_SYMLINK_NOFOLLOW) != 0) return {};
  if (S_ISREG(status.st_mode)) return status;
  errno = ELOOP;  // as from open(2) with O_NOFOLLOW
  return {};
}

bool are_one_file(const std::filesystem::path& one, const std::filesystem::path& other) {
  const auto first = regular_file_at(one);
  const auto second = regular_file_at(other);
  return first && second && first->st_dev == second->st_dev && first->st_ino == second->st_ino;
}

// Step 1.
bool begin_link(const std::filesystem::path& file, const std::filesystem::path& backend) {
  const std::filesystem::path next = next_link_of(backend);
  if (are_one_file(file, next)) return true;
  held::unlink(next.c_str());
  const PathAt from{file.native()};
  const PathAt to{next.native()};
  return regular_file_at(file) &&
         ::linkat(from.directory(), from.name(), to.directory(), to.name(), 0) == 0;
}

// Keeps errno.
void discard_next_link(const std::filesystem::path& backend) {
  const int cause = errno;
  if (const auto next = next_link_of(backend); held::exists(next)) held::unlink(next.c_str());
  errno = cause;
}

// `sqlite3 snap/db` has a write-ahead file of its own. If somebody has written to that, a later
// shell would copy the outdated pages into the backend (https://sqlite.org/howtocorrupt.html,
// section 2.6).
void remove_side_files_of(const std::filesystem::path& link) {
  for (const char* ending : {"-wal", "-shm", "-journal"}) {
    const std::string file = link.native() + ending;
    const bool stays = file == write_ahead_of(link) && has_stopper(link);
    if (!stays && held::exists(file)) held::unlink(file.c_str());
  }
}

}  // namespace

std::filesystem::path link_of(const std::filesystem::path& backend) {
  return backend.parent_path() / "snap" / "db";
}

bool is_linked(const std::filesystem::path& backend) {
  return are_one_file(backend, link_of(backend));
}

bool is_relinking(const std::filesystem::path& backend) {
  return are_one_file(backend, next_link_of(backend));
}

bool make_hard_link(const std::filesystem::path& backend) {
  const std::filesystem::path link = link_of(backend);
  const bool is_done =
      is_linked(backend) || (begin_link(backend, backend) &&
                             held::rename(next_link_of(backend).c_str(), link.c_str()) == 0);
  if (is_done) remove_side_files_of(link);
  discard_next_link(backend);
  return is_done;
}

bool make_symbolic_link(const std::filesystem::path& backend) {
  const std::filesystem::path link = link_of(backend);
  const PathAt at{link.native()};
  if (::symlinkat(kBackendFromLink, at.directory(), at.name()) != 0) return false;
  if (struct ::stat owner{};
      ::geteuid() == 0 && held::stat(link.parent_path().c_str(), &owner) == 0) {
    change_owner(at.directory(), at.name(), owner.st_uid, owner.st_gid);
  }
  return true;
}

// The member works without the link, so a failure of step 1 or 3 does not stop the replacement. But
// the old file must lose the name even then. The next start makes the hard link again.
bool rename_to_backend(const std::filesystem::path& successor,
                       const std::filesystem::path& backend) {
  const bool was_linked = is_linked(backend);
  if (was_linked) (void)begin_link(successor, backend);
  if (held::rename(successor.c_str(), backend.c_str()) != 0) {
    discard_next_link(backend);
    return false;
  }
  if (!was_linked) return true;
  const std::filesystem::path link = link_of(backend);
  if (!make_hard_link(backend) && held::unlink(link.c_str()) == 0 && !make_hard_link(backend)) {
    (void)make_symbolic_link(backend);
  }
  (void)sync_directory(link.parent_path());
  return true;
}

LinkStopper::LinkStopper(std::filesystem::path backend) : backend_{std::move(backend)} {
  if (backend_.filename() != "table.db") return;
  const std::filesystem::path link = link_of(backend_);
  // A symbolic link may lead to snap/db, whose side files are then the member's own.
  if (!regular_file_at(backend_) && errno != ENOENT) {
    remove_stopper(link);
    return;
  }
  remove_side_files_of(link);
  const std::string stopper = write_ahead_of(link);
  const Descriptor file = Descriptor::open(stopper, O_WRONLY | O_CREAT | O_EXCL);
  owns_file_ = file.is_open();
  if (owns_file_ && !write_all(file.get(), std::string{kStopperHeader}.append(kStopperText))) {
    held::unlink(stopper.c_str());
  }
}

LinkStopper::~LinkStopper() {
  if (owns_file_ && !has_pages_ahead(backend_)) remove_stopper(link_of(backend_));
}

bool has_stopper(const std::filesystem::path& database) {
  const Descriptor file = Descriptor::open(write_ahead_of(database), O_RDONLY | O_NONBLOCK);
  std::string header(kWriteAheadHeaderBytes, '\0');
  return file.is_open() && read_all_at(file.get(), 0, header) && header == kStopperHeader;
}

void remove_stopper(const std::filesystem::path& database) {
  if (!has_stopper(database)) return;
  held::unlink(write_ahead_of(database).c_str());
  remove_side_files_of(database);  // a refused shell leaves a -shm
}

bool has_pages_ahead(const std::filesystem::path& database) {
  struct ::stat status {};
  return held::stat(write_ahead_of(database).c_str(), &status) == 0 &&
         std::cmp_greater(status.st_size, kWriteAheadHeaderBytes);
}

}  // namespace quorate::backend
