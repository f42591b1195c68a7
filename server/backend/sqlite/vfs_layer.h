// An SQLite VFS that wraps another one (https://sqlite.org/vfs.html, "VFS shims").
#pragma once

#include <cstddef>

#include <sqlite3.h>

#include "server/backend/sqlite/held_files.h"

namespace quorate::backend {

// SQLite keeps a pointer to the VFS, so a layer must be a static variable.
class VfsLayer {
 public:
  // Registers a copy of `base` whose files take `file_bytes` and are opened by `open`.
  VfsLayer(const char* name, const sqlite3_vfs& base, std::size_t file_bytes,
           decltype(sqlite3_vfs::xOpen) open)
      : vfs_{base} {
    vfs_.pNext = nullptr;
    vfs_.szOsFile = static_cast<int>(file_bytes);
    vfs_.zName = name;
    vfs_.xOpen = open;
    vfs_.xFullPathname = full_pathname;
    is_registered_ = sqlite3_vfs_register(&vfs_, 0) == SQLITE_OK;
  }
  VfsLayer(const VfsLayer&) = delete;
  VfsLayer& operator=(const VfsLayer&) = delete;

  // For sqlite3_open_v2. Null, which selects the default VFS, if the registration has failed.
  [[nodiscard]] const char* name() const { return is_registered_ ? vfs_.zName : nullptr; }

 private:
  sqlite3_vfs vfs_;
  bool is_registered_ = false;
};

}  // namespace quorate::backend
