#include "ctl/shell/io/file_access.h"

#include <algorithm>
#include <filesystem>
#include <linux/limits.h>
#include <sstream>
#include <sys/xattr.h>
#include <unistd.h>

namespace quorate::ctl {
namespace {

bool copy_attribute(const std::string& path, const std::string& name, int to) {
  std::string value(XATTR_SIZE_MAX, '\0');
  const ssize_t size = ::getxattr(path.c_str(), name.c_str(), value.data(), value.size());
  return size >= 0 &&
         ::fsetxattr(to, name.c_str(), value.data(), static_cast<std::size_t>(size), 0) == 0;
}

// False if an ACL is lost. Capabilities and signatures belong to the old content.
bool copy_attributes(const std::string& path, int to) {
  (void)::fremovexattr(to, "system.posix_acl_access");  // from the directory's default ACL
  std::string names(XATTR_LIST_MAX, '\0');
  const ssize_t size = ::listxattr(path.c_str(), names.data(), names.size());
  names.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  std::istringstream list{names};
  for (std::string name; std::getline(list, name, '\0');) {
    const bool is_acl = name.starts_with("system.");
    if (!is_acl && !name.starts_with("user.") && name != "security.selinux") continue;
    if (!copy_attribute(path, name, to) && is_acl) return false;
  }
  return true;
}

}  // namespace

bool may_be_planted(const std::string& path, const struct stat& file) {
  constexpr mode_t kShared = S_ISVTX | S_IWOTH;
  struct stat folder {};
  if (::stat((std::filesystem::path{path}.parent_path() / ".").c_str(), &folder) != 0) return true;
  return (folder.st_mode & kShared) == kShared && file.st_uid != ::geteuid() &&
         file.st_uid != folder.st_uid;
}

// Some file systems refuse these calls, but give all files the same rights. So the result decides.
bool copy_access(const std::string& path, const struct stat& from, int to) {
  struct stat now {};
  if (::fstat(to, &now) != 0) return false;
  const bool has_group = now.st_gid == from.st_gid || ::fchown(to, now.st_uid, from.st_gid) == 0;
  const bool has_acl = has_group && copy_attributes(path, to);
  const mode_t as_others = (from.st_mode & (S_IRWXU | S_IRWXO)) | ((from.st_mode & S_IRWXO) << 3);
  (void)::fchmod(to, has_acl ? from.st_mode & ACCESSPERMS : as_others);
  const bool has_owner = now.st_uid == from.st_uid || ::fchown(to, from.st_uid, from.st_gid) == 0;
  return has_owner && has_acl && ::fstat(to, &now) == 0 &&
         (now.st_mode & ACCESSPERMS) == (from.st_mode & ACCESSPERMS);
}

}  // namespace quorate::ctl
