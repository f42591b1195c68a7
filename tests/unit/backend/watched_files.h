// An SQLite VFS that lets a test see every change of a file and make the change fail.
#pragma once

#include <cstdint>
#include <functional>

namespace quorate::backend::testing {

enum class FileChange : std::uint8_t { write, sync, truncate };

// Watches the databases that are opened during its lifetime. Only one instance at a time, on one
// thread.
class WatchedFiles {
 public:
  // Called before each change. The change fails if the watcher returns false.
  using Watcher = std::function<bool(FileChange)>;
  explicit WatchedFiles(Watcher watcher);
  ~WatchedFiles();
  WatchedFiles(const WatchedFiles&) = delete;
  WatchedFiles& operator=(const WatchedFiles&) = delete;
};

}  // namespace quorate::backend::testing
