#include "common/fs/parent_directories.h"

#include "common/fs/durable.h"
#include "common/fs/held_directory.h"
#include "common/fs/posix_disk.h"

namespace quorate {

Status make_with_parents(const std::filesystem::path& dir) {
  if (held::is_directory(dir)) return {};
  // "." is its own parent, and seems to be missing if the process may not search it.
  if (const std::filesystem::path parent = parent_of(dir); parent != dir) {
    if (Status made = make_with_parents(parent); !made) return made;
  }
  PosixDisk disk;
  return make_dir_durably(disk, dir);
}

}  // namespace quorate
