// Keeps a server from starting in a data directory while a command works on its files.
#pragma once

#include <filesystem>

namespace quorate::datadir {

// Creates no file and needs no right to write. A directory without a LOCK has no server.
class DirectoryLock {
 public:
  explicit DirectoryLock(const std::filesystem::path& lock_file);
  ~DirectoryLock();
  DirectoryLock(const DirectoryLock&) = delete;
  DirectoryLock& operator=(const DirectoryLock&) = delete;

  // True if a server has the directory. Then this object holds nothing.
  [[nodiscard]] bool is_in_use() const { return is_in_use_; }

 private:
  int descriptor_;
  bool is_in_use_;
};

}  // namespace quorate::datadir
