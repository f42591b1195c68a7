#include "server/backend/backend_copy.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <fcntl.h>
#include <limits>
#include <sys/xattr.h>
#include <unistd.h>
#include <utility>

#include "common/fs/change_owner.h"
#include "common/fs/held_directory.h"
#include "common/text/go_text.h"
#include "server/backend/tables/manifest.h"
#include "server/backend/tables/row_select.h"

namespace quorate::backend {
namespace {

constexpr const char* kCopySuffix = "-vacuum";
// More, so that reading back catches up with a copy that still grows.
constexpr std::size_t kReadBytesPerSlice = 2 * BackendCopy::kSliceBytes;

// Some tables are optional, and a later release may have added more.
void copy_other_tables(Database& source, Database& copy) {
  Statement objects{source,
                    R"sql(SELECT name, sql, printf('"%w"', name), type = 'table' FROM sqlite_schema
                          WHERE name != 'revisions' AND name NOT GLOB 'sqlite_*')sql"};
  while (objects.step()) {
    const bool exists = Statement{copy, "SELECT 1 FROM sqlite_schema WHERE name = ?1"}
                            .bind_text(1, objects.bytes(0))
                            .step();
    if (!exists) copy.execute(std::string{objects.bytes(1)}.c_str());
    if (objects.column(3) != 0) copy_table(source, copy, std::string{objects.bytes(2)});
  }
}

// A user cannot give a file to a foreign group. That matters only if the group has its own access.
bool copy_permissions(int from, int to) {
  struct ::stat status {};
  if (::fstat(from, &status) != 0) return false;
  const bool needs_group = (status.st_mode & S_IRWXG) >> 3 != (status.st_mode & S_IRWXO);
  if (!change_owner(to, "", status.st_uid, status.st_gid) &&
      (needs_group || status.st_uid != ::geteuid())) {
    return false;
  }
  constexpr const char* kAcl = "system.posix_acl_access";
  std::array<char, 4096> acl{};
  const ssize_t bytes = ::fgetxattr(from, kAcl, acl.data(), acl.size());
  if (bytes > 0) return ::fsetxattr(to, kAcl, acl.data(), static_cast<std::size_t>(bytes), 0) == 0;
  ::fremovexattr(to, kAcl);  // the new file may have inherited one from its directory
  return ::fchmod(to, status.st_mode & ACCESSPERMS) == 0;
}

// Two bytes of the header select WAL mode (https://sqlite.org/fileformat2.html, section 1.3.3).
// SQLite would set them with a rollback journal, under a lock that any reader can hold up.
bool set_wal_mode(int file) {
  constexpr std::uint64_t kVersionsAt = 18;
  return write_all_at(file, kVersionsAt, "\2\2");
}

}  // namespace

const char* BackendCopy::obstacle(Database& source, const KeptFile& file) {
  const PathAt at{source.path()};
  char target = 0;
  if (::readlinkat(at.directory(), at.name(), &target, 1) >= 0)
    return "the file is a symbolic link";
  if (file.other_descriptors() == KeptFile::Others::unknown) {
    return "the kernel does not tell who has the file open; the server should own it, on a local "
           "disk";
  }
  const std::optional<Manifest> manifest = read_manifest(source);
  return manifest && manifest->rows && manifest->heads ? nullptr : "the rows have no checksum yet";
}

void BackendCopy::remove_leftover(const std::string& backend_path) {
  held::unlink((backend_path + kCopySuffix).c_str());  // the file may be missing
}

BackendCopy::BackendCopy(std::string backend_path, const KeptFile& source_file)
    : backend_path_{std::move(backend_path)}, source_file_{source_file.descriptor()} {}

BackendCopy::~BackendCopy() {
  loader_.reset();
  remove_leftover(backend_path_);
}

std::string BackendCopy::path() const {
  return backend_path_ + kCopySuffix;
}

std::int64_t BackendCopy::file_bytes_for(const std::string& backend_path) {
  struct ::stat status {};
  return held::stat((backend_path + kCopySuffix).c_str(), &status) == 0 ? status.st_size : 0;
}

bool BackendCopy::copy_slice(Database& source) {
  if (!loader_) {
    // Root must not follow a link that the directory's owner has put there.
    const Descriptor file = Descriptor::open(path(), O_WRONLY | O_CREAT | O_EXCL);
    if (!file.is_open() || !copy_permissions(source_file_, file.get())) {
      throw SqliteError{"creating " + path() + " with the backend's owner: " + go_errno(errno)};
    }
    loader_.emplace(path(), &pages_);
  }
  Statement rows{source, select_rows("WHERE row > ?1 ORDER BY row").c_str()};
  rows.bind(1, last_row_.value());
  std::size_t bytes = 0;
  while (bytes < kSliceBytes && rows.step()) {
    const mvcc::RowPtr row = checked_row_of(rows);
    if (row->number() <= last_row_) throw corruption_in(source, "its rows are out of order");
    loader_->add(row->fields(), row->key(), row->value());
    last_row_ = row->number();
    ++rows_;
    bytes += row->footprint();
  }
  if (std::exchange(has_dropped_, false) || bytes > 0) loader_->sync();
  return bytes < kSliceBytes && pages_.read_back(path(), kReadBytesPerSlice);
}

// Scattered deletions of this share rewrite most pages, and leave new gaps in them.
bool BackendCopy::is_spoiled_by(const mvcc::RowSet& dropped) const {
  const std::size_t many = rows_ / 16 + 1;
  if (dropped.size() < many) return false;
  mvcc::RowSet rows;
  rows.add(dropped);
  return rows.take_first(many).back() <= last_row_;
}

void BackendCopy::drop(std::span<const RowNumber> rows) {
  has_dropped_ = true;
  if (!rows.empty() && rows.front() <= last_row_) is_packed_ = false;
  if (loader_) loader_->drop({rows.begin(), std::ranges::upper_bound(rows, last_row_)});
}

void BackendCopy::finish(Database& source) {
  const Manifest expected = read_manifest(source).value_or(Manifest{});
  loader_->finish([&](Database& copy) {
    copy_other_tables(source, copy);
    return expected;
  });
  loader_.reset();
  pages_.read_back(path(), std::numeric_limits<std::size_t>::max());
  {
    Database copy{path(), Database::Access::read};
    const Manifest found = read_manifest(copy).value_or(Manifest{});
    if (found.rows != expected.rows || found.heads != expected.heads ||
        found.last_row != expected.last_row) {
      throw wrong_row_sum(source);
    }
    if (const auto mismatch = find_table_mismatch(copy)) throw corruption_in(source, *mismatch);
  }
  const Descriptor file = Descriptor::open(path(), O_WRONLY);
  if (!file.is_open() || !set_wal_mode(file.get()) || ::fsync(file.get()) != 0) {
    throw SqliteError{path() + ": " + go_errno(errno)};
  }
}

}  // namespace quorate::backend
