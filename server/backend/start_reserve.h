// Reserves some disk space, so that a server can start while the disk is full.
#pragma once

#include <filesystem>

namespace quorate::backend {

// A start creates DIR/LOCK, table.db-wal and table.db-shm. If the disk has filled since the last
// stop, it frees a file beside the backend for them. That works once, so a stop on an exhausted
// disk leaves the three files, and later starts need no space (common/fs/lasting_file.h).
class StartReserve {
 public:
  // Frees the file if the disk is full. Requires: the backend is not open yet.
  explicit StartReserve(const std::filesystem::path& backend);
  ~StartReserve();
  StartReserve(const StartReserve&) = delete;
  StartReserve& operator=(const StartReserve&) = delete;

  // False if there was no file to free.
  static bool release(const std::filesystem::path& backend);

  // Creates the file if it is missing and the disk is not exhausted.
  void keep();

 private:
  [[nodiscard]] bool is_exhausted() const;

  std::filesystem::path path_;
  bool began_exhausted_;
  bool is_kept_ = false;
};

}  // namespace quorate::backend
