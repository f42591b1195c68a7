// Reserves some disk space, so that a server can start while the disk is full.
#pragma once

#include <filesystem>

namespace quorate::backend {

// SQLite cannot open the backend, not even to read it, without space for the index of its
// write-ahead file. This object keeps a file of that size beside the backend. The constructor
// removes that file if the disk is full.
class StartReserve {
 public:
  // Requires: the backend is not open yet.
  explicit StartReserve(const std::filesystem::path& backend);

  // Creates the file if it is missing and the disk has space for it.
  void keep();

 private:
  std::filesystem::path path_;
  bool is_kept_ = false;
};

}  // namespace quorate::backend
