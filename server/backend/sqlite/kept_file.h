// The backend's file, opened once more beside SQLite's own descriptors and never closed before
// them.
#pragma once

#include <string>

#include "common/fs/descriptor.h"

namespace quorate::backend {

// Closing ANY descriptor of a file drops all locks that the process holds on it (fcntl(2), "record
// locks"; https://sqlite.org/howtocorrupt.html, section 2.2). SQLite's connections would go on
// without their locks: another process that reads the file would take itself for the last user, and
// delete the write-ahead file under them. So code that needs a descriptor of the backend's file
// must use this one.
//
// Requires: this object outlives all of this process's connections to the file.
class KeptFile {
 public:
  // Creates the file if it is missing; SQLite treats an empty file as a new database. After a
  // failure the descriptor is negative.
  explicit KeptFile(const std::string& path);
  KeptFile(const KeptFile&) = delete;
  KeptFile& operator=(const KeptFile&) = delete;

  [[nodiscard]] int descriptor() const { return file_.get(); }  // negative: closed

  // An SQLite connection holds a lock from its first read until it closes.
  [[nodiscard]] bool is_locked_by_other_process() const;
  // Locks out the connections of all processes, until unlock() or the end of this object. Returns
  // false if one holds a lock.
  [[nodiscard]] bool try_lock();
  void unlock();
  // True if any other descriptor refers to the file, even without a lock.
  [[nodiscard]] bool is_open_elsewhere() const;

 private:
  Descriptor file_;
};

}  // namespace quorate::backend
