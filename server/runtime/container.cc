#include "server/runtime/container.h"

#include <cerrno>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "server/datadir/etcd/switch_over.h"
#include "server/datadir/file_owner.h"
#include "server/datadir/open/data_dir.h"

namespace quorate {
namespace {

std::string user_text(uid_t user, gid_t group) {
  return std::to_string(user) + ':' + std::to_string(group);
}

// 0 if this process has the access, or else errno.
int access_error(const std::filesystem::path& path, int mode) {
  return ::faccessat(AT_FDCWD, path.c_str(), mode, AT_EACCESS) == 0 ? 0 : errno;
}

std::filesystem::path mount_point_of(std::filesystem::path dir) {
  while (dir.has_relative_path() && datadir::etcd::is_plain_directory_in(dir, dir.parent_path())) {
    dir = dir.parent_path();
  }
  return dir;
}

config::DirFacts dir_facts(const std::filesystem::path& dir) {
  using config::DirFacts;
  const datadir::Layout layout{dir, {}};
  DirFacts facts;
  facts.nearest = datadir::nearest_existing(layout.member);
  facts.mount_point = mount_point_of(facts.nearest);
  struct ::stat status {};
  if (::stat(facts.nearest.c_str(), &status) != 0 || !S_ISDIR(status.st_mode)) return facts;
  facts.owner = user_text(status.st_uid, status.st_gid);
  const int error = access_error(facts.nearest, W_OK | X_OK);
  if (error == EACCES) facts.access = DirFacts::Access::denied;
  if (error == EROFS) facts.access = DirFacts::Access::read_only;
  if (access_error(facts.nearest, X_OK) != EACCES) {
    if (datadir::has_data(layout)) facts.store = DirFacts::Store::present;
  } else if (facts.nearest == layout.member || status.st_nlink != 2) {
    // Only the image's user may look into the preset's volume. But a directory with two links has
    // no subdirectory, and so no member/. Btrfs always reports one link.
    facts.store = DirFacts::Store::unknown;
  }
  return facts;
}

}  // namespace

config::Container this_container() {
  std::error_code ignored;
  return {.user = user_text(::geteuid(), ::getegid()),
          .working_dir = std::filesystem::current_path(ignored),
          .look_at = dir_facts};
}

}  // namespace quorate
