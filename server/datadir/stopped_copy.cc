#include "server/datadir/stopped_copy.h"

#include "common/fs/copy_file.h"
#include "common/fs/posix_disk.h"
#include "common/text/go_text.h"
#include "server/datadir/backend_facts.h"
#include "server/datadir/guard.h"
#include "server/datadir/new_directory.h"

namespace quorate::datadir {
namespace fs = std::filesystem;

namespace {

Error copy_error(const fs::path& path, int number) {
  return {Code::unavailable, "copying " + path.string() + ": " + go_errno(number)};
}

// Copies the content of one directory into another. Creates the target if it is missing.
class TreeCopy {
 public:
  TreeCopy(const Layout& source, std::optional<FileOwner> owner) : source_{source}, owner_{owner} {}

  // Skips files that exist in the target. Also skips the source's `member` and WAL directories,
  // which the caller copies separately, and a snap/db that is the backend under another name.
  Status copy(const fs::path& from, const fs::path& to) const {
    std::error_code error;
    if (!fs::exists(to, error)) fs::create_directory(to, from, error);
    if (error) return copy_error(to, error.value());
    for (fs::directory_iterator it{from, error}, end; !error && it != end; it.increment(error)) {
      const fs::path target = to / it->path().filename();
      if (is_left_out(it->path(), target)) continue;
      if (const Status copied = copy_entry(*it, target); !copied) return copied;
      if (owner_) (void)give_to(*owner_, target);
    }
    return error ? Status{copy_error(from, error.value())} : PosixDisk{}.sync_dir(to);
  }

 private:
  [[nodiscard]] bool is_left_out(const fs::path& path, const fs::path& target) const {
    std::error_code ignored;
    return path.filename() == "lost+found" || fs::exists(fs::symlink_status(target, ignored)) ||
           fs::equivalent(path, source_.member, ignored) ||
           fs::equivalent(path, source_.wal, ignored) || stands_for_backend(path) ||
           (path == source_.etcd_backend && path == name_with_data(source_.backend));
  }

  Status copy_entry(const fs::directory_entry& entry, const fs::path& to) const {
    std::error_code error;
    // Follow a link to a file. Otherwise the copy could share its backend with the original.
    if (entry.is_symlink(error) && !entry.is_regular_file(error)) {
      fs::copy_symlink(entry.path(), to, error);
    } else if (entry.is_directory(error)) {
      return copy(entry.path(), to);
    } else if (entry.is_regular_file(error)) {
      return copy_synced(name_with_data(entry.path()), to);
    }
    return error ? Status{copy_error(entry.path(), error.value())} : Status{};
  }

  const Layout& source_;
  std::optional<FileOwner> owner_;
};

}  // namespace

Status copy_stopped(const Layout& from, const Layout& to) {
  for (const fs::path& target : {to.root, to.wal}) {
    for (const fs::path& source : {from.root, from.wal}) {
      if (!lies_in(target, source)) continue;
      return Error{Code::invalid_argument, target.string() + " is inside " + source.string()};
    }
  }
  if (const Status own = check_not_overwritten(from); !own) return own;
  const auto made = NewDirectory::begin(to);
  if (!made) return made.error();
  const TreeCopy tree{from, (*made)->owner()};
  if (const Status copied = tree.copy(from.member, (*made)->parts().member); !copied) return copied;
  if (const Status copied = tree.copy(from.wal, (*made)->parts().wal); !copied) return copied;
  if (const Status intact = verify_copy((*made)->parts().backend, from.backend); !intact) {
    return intact;
  }
  if (const Status finished = (*made)->finish(); !finished) return finished;
  return tree.copy(from.root, to.root);
}

}  // namespace quorate::datadir
