// The table's file, opened once more beside SQLite's own descriptors and never closed before them.
#pragma once

#include <string>

namespace quorate::backend {

// Closing ANY descriptor of a file drops all locks that the process holds on it (fcntl(2), "record
// locks"; https://sqlite.org/howtocorrupt.html, section 2.2). SQLite's connections would go on
// without theirs: another process that reads the file would take itself for the last user, and
// delete the write-ahead file under them. So whoever needs a descriptor of the table's file takes
// this one.
//
// Requires: no connection of this process to the file outlives it.
class KeptFile {
 public:
  // Creates the file when it is missing; SQLite takes an empty one for a new database. Failures
  // leave it closed: then nothing is done through it.
  explicit KeptFile(const std::string& path);
  ~KeptFile();
  KeptFile(const KeptFile&) = delete;
  KeptFile& operator=(const KeptFile&) = delete;

  [[nodiscard]] int descriptor() const { return descriptor_; }  // negative: closed

 private:
  int descriptor_;
};

}  // namespace quorate::backend
