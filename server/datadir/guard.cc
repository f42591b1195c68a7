#include "server/datadir/guard.h"

#include <cerrno>
#include <cstdint>
#include <fcntl.h>
#include <string>
#include <string_view>
#include <sys/stat.h>
#include <unistd.h>

#include "common/boltfile/meta.h"
#include "common/fs/change_owner.h"
#include "common/fs/descriptor.h"
#include "common/fs/durable.h"
#include "common/fs/posix_disk.h"
#include "common/text/go_text.h"

namespace quorate::datadir {
namespace fs = std::filesystem;

namespace {

constexpr const char* kLinkTarget = "../table.db";
// etcd writes this file to test its access to `snap`, and exits if a directory has the name.
constexpr const char* kAccessProbe = "snap/.touch";
// Only append to this text: write_guard_file() completes a file that has its beginning.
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

// False also if a file cannot be read.
bool have_same_bytes(const fs::path& one, const fs::path& other) {
  constexpr std::size_t kComparedBytes = std::size_t{1} << 20;
  std::error_code error;
  const std::uintmax_t bytes = fs::file_size(one, error);
  if (error || bytes != fs::file_size(other, error)) return false;
  const Descriptor first = Descriptor::open(one, O_RDONLY);
  const Descriptor second = Descriptor::open(other, O_RDONLY);
  std::string left(kComparedBytes, '\0');
  std::string right = left;
  for (std::uintmax_t offset = 0; offset < bytes; offset += kComparedBytes) {
    const auto count = read_all_at(first.get(), offset, left);
    if (!count || count != read_all_at(second.get(), offset, right) || left != right) return false;
  }
  return true;
}

Status write_guard_file(const fs::path& snap) {
  PosixDisk disk;
  const auto text = read_small_file(disk, snap, kGuardText.size());
  if (!text || *text == kGuardText || !kGuardText.starts_with(text->value_or(""))) return {};
  return create_durably(disk, snap, kGuardText);
}

// A crash leaves at worst a directory without the link, which the next start adds.
Status write_guard_link(const fs::path& snap) {
  const fs::path link = snap / "db";
  const fs::path probe = snap.parent_path() / kAccessProbe;
  std::error_code ignored;
  if (fs::read_symlink(link, ignored) == kLinkTarget || !stands_for_backend(link)) return {};
  PosixDisk disk;
  if (const Status made = make_dir_durably(disk, snap); !made) return made;
  if (!fs::exists(snap / kLinkTarget, ignored)) {  // a first start may end before it has a backend
    if (const Status made = make_dir_durably(disk, probe); !made) return made;
  }
  if (const Status removed = remove_durably(disk, link); !removed) return removed;
  if (::symlinkat(kLinkTarget, AT_FDCWD, link.c_str()) == 0) {
    if (struct ::stat owner{}; ::geteuid() == 0 && ::stat(snap.c_str(), &owner) == 0) {
      change_owner(AT_FDCWD, link.c_str(), owner.st_uid, owner.st_gid);
    }
    return disk.sync_dir(snap);
  }
  // File systems without links report that in many ways. A full disk is no reason for the file,
  // which would stay for good.
  const int cause = errno;
  const bool is_full = cause == ENOSPC || cause == EDQUOT;
  if (!is_full) ::rmdir(probe.c_str());
  if (!is_full && ::rmdir(snap.c_str()) == 0) return create_durably(disk, snap, kGuardText);
  return Error{is_full ? Code::resource_exhausted : Code::unavailable,
               "cannot create the link " + link.string() + ": " + go_errno(cause)};
}

}  // namespace

bool is_form_of_link(const fs::path& path) {
  std::error_code ignored;
  return fs::read_symlink(path, ignored).filename() == fs::path{kLinkTarget}.filename() ||
         head_of(path) == kLinkTarget;
}

bool has_backend_copy(const Layout& layout) {
  std::error_code ignored;
  return fs::exists(layout.backend, ignored) &&
         (head_of(layout.etcd_backend).starts_with("SQLite format 3") ||
          have_same_bytes(layout.etcd_backend, layout.backend));
}

bool stands_for_backend(const fs::path& path) {
  if (path.filename() != "db" || path.parent_path().filename() != "snap") return false;
  if (own_type_of(path) == fs::file_type::not_found || is_form_of_link(path)) return true;
  // A tool that removes duplicates may have turned table.db into a link to this file.
  const fs::path backend = path.parent_path() / kLinkTarget;
  std::error_code ignored;
  return fs::canonical(backend, ignored) != fs::canonical(path.parent_path(), ignored) / "db" &&
         have_same_bytes(path, backend);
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
  if (type == fs::file_type::regular) return write_guard_file(snap);
  if (type != fs::file_type::directory && type != fs::file_type::not_found) return {};
  return write_guard_link(snap);
}

void guard_missing_backend(const Layout& layout) {
  PosixDisk disk;
  if (is_form_of_link(layout.etcd_backend)) {
    (void)make_dir_durably(disk, layout.member / kAccessProbe);
  }
}

void unguard_missing_backend(const Layout& layout) {
  const fs::path probe = layout.member / kAccessProbe;
  if (own_type_of(probe) == fs::file_type::directory) ::rmdir(probe.c_str());
}

}  // namespace quorate::datadir
