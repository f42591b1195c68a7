// Some room on the disk that is set aside, so that a server can start while the disk is full.
#pragma once

#include <filesystem>

namespace quorate::backend {

// SQLite cannot open a table, not even to read it, without room for the index of its write-ahead
// file. This object keeps a file of that size beside the table and removes it when the disk is
// full.
class StartReserve {
 public:
  // Requires: the table is not open yet.
  explicit StartReserve(const std::filesystem::path& backend);

  // Makes the file if it is missing and the disk has room for it.
  void keep();

 private:
  std::filesystem::path path_;
  bool is_kept_ = false;
};

}  // namespace quorate::backend
