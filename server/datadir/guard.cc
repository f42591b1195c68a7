#include "server/datadir/guard.h"

#include <cerrno>
#include <cstdint>
#include <fcntl.h>
#include <string>
#include <string_view>
#include <unistd.h>

#include "common/boltfile/meta.h"
#include "common/fs/descriptor.h"
#include "common/fs/durable.h"
#include "common/fs/posix_disk.h"
#include "common/fs/read_buffer.h"
#include "common/text/go_text.h"
#include "server/backend/sqlite/backend_link.h"
#include "server/datadir/file_owner.h"

namespace quorate::datadir {
namespace fs = std::filesystem;

namespace {

constexpr std::string_view kLinkTarget = backend::kBackendFromLink;
// etcd writes this file to test its access to `snap`, and exits if a directory has the name.
constexpr const char* kAccessProbe = "snap/.touch";
// Only append to this text: is_guard_file() knows a file by its beginning.
constexpr std::string_view kGuardText =
    "This is a data directory of Quorate. This file keeps etcd from starting in it.\n"
    "To go back to etcd, run: quoratectl migrate to-etcd --data-dir DIR\n"
    "There is no snap/db. The keys and values are in table.db, table.db-wal and the WAL.\n"
    "To get a file in the format of snap/db, run: quoratectl snapshot save FILE\n";

fs::file_type own_type_of(const fs::path& path) {
  std::error_code ignored;
  return fs::symlink_status(path, ignored).type();
}

// Empty unless the path leads to a readable regular file.
std::string head_of(const fs::path& path) {
  std::error_code ignored;
  if (!fs::is_regular_file(path, ignored)) return {};
  PosixDisk disk;
  const auto head = read_small_file(disk, path, boltfile::kHeadBytes + boltfile::kMetaBytes);
  return head ? head->value_or("") : "";
}

bool has_size(const fs::path& path, std::uintmax_t bytes) {
  std::error_code ignored;
  return fs::file_size(path, ignored) == bytes;
}

bool is_form_of_symbolic_link(const fs::path& path) {
  std::error_code ignored;
  return fs::read_symlink(path, ignored).filename() == fs::path{kLinkTarget}.filename() ||
         (has_size(path, kLinkTarget.size()) && head_of(path) == kLinkTarget);
}

Error link_error(const fs::path& link, int cause) {
  return {cause == ENOSPC || cause == EDQUOT ? Code::resource_exhausted : Code::unavailable,
          "cannot create the link " + link.string() + ": " + go_errno(cause)};
}

// False also if a file cannot be read.
bool have_same_bytes(const fs::path& one, const fs::path& other) {
  constexpr std::size_t kComparedBytes = std::size_t{1} << 20;
  std::error_code error;
  const std::uintmax_t bytes = fs::file_size(one, error);
  if (error || bytes != fs::file_size(other, error)) return false;
  const Descriptor first = Descriptor::open(one, O_RDONLY);
  const Descriptor second = Descriptor::open(other, O_RDONLY);
  ReadBuffer left(kComparedBytes);
  ReadBuffer right = left;
  for (std::uintmax_t offset = 0; offset < bytes; offset += kComparedBytes) {
    const auto count = read_all_at(first.get(), offset, left);
    if (!count || count != read_all_at(second.get(), offset, right) || left != right) return false;
  }
  return true;
}

// A crash may have left only the beginning of the text.
bool is_guard_file(const fs::path& snap) {
  PosixDisk disk;
  const auto text = read_small_file(disk, snap, kGuardText.size());
  return text && kGuardText.starts_with(text->value_or(""));
}

// A crash leaves at worst a directory without the link, which the next start adds.
Status write_guard_link(const fs::path& snap) {
  const fs::path link = snap / "db";
  const fs::path probe = snap.parent_path() / kAccessProbe;
  const fs::path table = snap.parent_path() / fs::path{kLinkTarget}.filename();
  if (!stands_for_backend(link)) return {};
  const bool was_linked = backend::is_linked(table);
  PosixDisk disk;
  if (own_type_of(snap) == fs::file_type::not_found) {
    if (const Status made = make_dir_durably(disk, snap); !made) return made;
  }
  if (backend::make_hard_link(table)) return was_linked ? Status{} : disk.sync_dir(snap);
  std::error_code ignored;
  if (fs::read_symlink(link, ignored) == kLinkTarget) return {};
  // A first start has no backend yet, and etcd would create its database through the link. The link
  // is made anyway: `snap` cannot become the file once the server holds its directory.
  if (!fs::exists(table, ignored)) {
    if (const Status made = make_dir_durably(disk, probe); !made) return made;
  }
  if (const Status removed = remove_durably(disk, link); !removed) return removed;
  if (backend::make_symbolic_link(table)) return disk.sync_dir(snap);
  // File systems without links report that in many ways. A full disk is no reason for the file.
  const Error error = link_error(link, errno);
  if (error.code == Code::resource_exhausted) return error;
  ::rmdir(probe.c_str());
  return ::rmdir(snap.c_str()) == 0 ? create_durably(disk, snap, kGuardText) : Status{error};
}

}  // namespace

bool has_link(const Layout& layout) {
  std::error_code ignored;
  return fs::equivalent(layout.etcd_backend, layout.backend, ignored) ||
         is_form_of_symbolic_link(layout.etcd_backend);
}

bool has_backend_copy(const Layout& layout) {
  std::error_code ignored;
  if (!fs::exists(layout.backend, ignored)) {
    const bool has_run = has_log(layout) || fs::exists(layout.cluster_name, ignored) ||
                         fs::exists(layout.member / "reserve", ignored);
    return has_run && name_with_data(layout.backend) != layout.backend;
  }
  return is_sqlite_database(layout.etcd_backend) || stands_for_backend(layout.etcd_backend);
}

bool stands_for_backend(const fs::path& path) {
  if (path.filename() != "db" || path.parent_path().filename() != "snap") return false;
  if (own_type_of(path) == fs::file_type::not_found || is_form_of_symbolic_link(path)) return true;
  const fs::path table = path.parent_path() / kLinkTarget;
  std::error_code error;
  const fs::path real = fs::canonical(table, error);
  // A tool that removes duplicates may have turned table.db into a symbolic link to this file.
  if (error || real == fs::canonical(path.parent_path(), error) / "db") return false;
  return fs::equivalent(path, table, error) || has_size(path, 0) ||
         (backend::is_relinking(table) && !is_bolt_file(path)) || have_same_bytes(path, table);
}

fs::path name_with_data(const fs::path& backend) {
  const fs::path link = backend::link_of(backend);
  const fs::file_type type = own_type_of(backend);
  const bool is_lost =
      type == fs::file_type::not_found || (type == fs::file_type::regular && has_size(backend, 0));
  const bool has_data = is_lost && backend.filename() == fs::path{kLinkTarget}.filename() &&
                        own_type_of(link) == fs::file_type::regular && is_sqlite_database(link);
  return has_data ? link : backend;
}

bool is_sqlite_database(const fs::path& path) {
  return head_of(path).starts_with("SQLite format 3");
}

bool is_bolt_file(const fs::path& path) {
  return boltfile::parse_meta(head_of(path)).has_value();
}

Status check_not_overwritten(const Layout& layout) {
  if (!is_bolt_file(layout.backend)) return {};
  return Error{
      Code::failed_precondition,
      layout.backend.string() +
          " was overwritten with a snapshot or a database of etcd, probably through the "
          "link member/snap/db. To use that data, run `quoratectl snapshot restore` with "
          "a new --data-dir on the original snapshot, or else on this file. If the rest of "
          "the cluster works, replace this member instead"};
}

Status write_guard(const fs::path& member) {
  const fs::path snap = member / "snap";
  const fs::file_type type = own_type_of(snap);
  if (type == fs::file_type::regular && is_guard_file(snap)) {
    PosixDisk disk;
    if (const Status removed = remove_durably(disk, snap); !removed) return removed;
  } else if (type != fs::file_type::directory && type != fs::file_type::not_found) {
    return {};
  }
  return write_guard_link(snap);
}

Status unlink_backend(const Layout& layout) {
  if (!backend::is_linked(layout.backend) && !is_form_of_symbolic_link(layout.etcd_backend)) {
    return {};
  }
  PosixDisk disk;
  const fs::path probe = layout.member / kAccessProbe;
  if (make_dir_durably(disk, probe)) {  // the member works without it
    if (const auto owner = service_owner(layout.member)) (void)give_to(*owner, probe);
  }
  return remove_durably(disk, layout.etcd_backend);
}

Status link_backend(const Layout& layout) {
  const fs::path& link = layout.etcd_backend;
  if (own_type_of(link.parent_path()) != fs::file_type::directory) return {};
  Status linked;
  if (own_type_of(link) == fs::file_type::not_found || is_form_of_symbolic_link(link)) {
    if (backend::make_hard_link(layout.backend)) {
      (void)sync_directory(link.parent_path());  // or the next start links it again
    } else {
      linked = link_error(link, errno);
      if (own_type_of(layout.backend) == fs::file_type::symlink) {
        linked = Error{Code::failed_precondition, layout.backend.string() + " is a symbolic link"};
      }
      (void)backend::make_symbolic_link(layout.backend);  // it may exist already
    }
  }
  const fs::path probe = layout.member / kAccessProbe;
  if (own_type_of(probe) == fs::file_type::directory && has_link(layout)) ::rmdir(probe.c_str());
  return linked;
}

}  // namespace quorate::datadir
