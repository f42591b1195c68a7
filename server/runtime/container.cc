#include "server/runtime/container.h"

#include <array>
#include <cerrno>
#include <fcntl.h>
#include <mntent.h>
#include <set>
#include <sys/stat.h>
#include <unistd.h>

#include "server/datadir/etcd/switch_over.h"
#include "server/datadir/etcd/take_over.h"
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
    // This user may not look inside. But a directory with two links has no subdirectory, and so no
    // member/. Btrfs always reports one link.
    facts.store = DirFacts::Store::unknown;
  }
  return facts;
}

std::vector<std::filesystem::path> writable_volumes() {
  std::vector<std::filesystem::path> volumes;
  FILE* const mounts = ::setmntent("/proc/self/mounts", "r");
  if (mounts == nullptr) return volumes;
  ::mntent mount{};
  std::array<char, 8192> line{};
  while (::getmntent_r(mounts, &mount, line.data(), line.size()) != nullptr) {
    const std::filesystem::path point = mount.mnt_dir;
    if (!point.has_relative_path() || ::hasmntopt(&mount, MNTOPT_RO) != nullptr) continue;
    const std::filesystem::path top = *std::next(point.begin());
    if (top != "dev" && top != "proc" && top != "sys") volumes.push_back(point);
  }
  ::endmntent(mounts);
  return volumes;
}

// Lists the upper levels first, and has limits, so that a huge volume cannot delay the start.
std::vector<std::filesystem::path> upper_directories(const std::filesystem::path& volume) {
  constexpr int kLevelsMax = 4;
  constexpr int kEntriesMax = 50'000;
  std::vector<std::filesystem::path> dirs{volume};
  int entries = 0;
  std::size_t next = 0;
  for (int level = 0; level < kLevelsMax; ++level) {
    for (const std::size_t level_end = dirs.size(); next < level_end; ++next) {
      std::error_code error;
      for (std::filesystem::directory_iterator each{dirs[next], error}, end; each != end;
           each.increment(error)) {
        if (++entries > kEntriesMax) return dirs;
        if (!each->is_symlink(error) && each->is_directory(error)) dirs.push_back(each->path());
      }
    }
  }
  return dirs;
}

std::vector<std::string> stores_in_volumes(config::Container::Stores wanted) {
  std::set<std::string> stores;
  for (const std::filesystem::path& volume : writable_volumes()) {
    auto dirs = upper_directories(volume);
    if (volume.filename() == "member") dirs.push_back(volume.parent_path());
    for (const std::filesystem::path& dir : dirs) {
      if (access_error(dir / "member", X_OK) != 0) continue;
      const datadir::Layout layout{dir, {}};
      if (datadir::etcd::is_switching(layout) || datadir::etcd::has_etcd_data(layout) ||
          (wanted == config::Container::Stores::all && datadir::has_data(layout))) {
        stores.insert(dir.string());
      }
    }
  }
  return {stores.begin(), stores.end()};
}

}  // namespace

config::Container this_container() {
  std::error_code ignored;
  return {.user = user_text(::geteuid(), ::getegid()),
          .working_dir = std::filesystem::current_path(ignored),
          .look_at = dir_facts,
          .find_stores = stores_in_volumes};
}

}  // namespace quorate
