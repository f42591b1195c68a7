// Replaces methods of a file that SQLite has open (https://sqlite.org/c3ref/io_methods.html).
#pragma once

#include <cstdint>

#include <sqlite3.h>

#include "server/backend/sqlite/sqlite.h"

namespace quorate::backend {

enum class DatabaseFile : std::uint8_t { main, write_ahead };

// SQLite's handle of the file (https://sqlite.org/c3ref/file.html). Null if the file is not open.
[[nodiscard]] inline sqlite3_file* file_of(Database& database, DatabaseFile which) {
  const int pointer =
      which == DatabaseFile::main ? SQLITE_FCNTL_FILE_POINTER : SQLITE_FCNTL_JOURNAL_POINTER;
  sqlite3_file* file = nullptr;
  if (sqlite3_file_control(database.handle(), "main", pointer, &file) != SQLITE_OK) {
    database.refuse();
  }
  return file != nullptr && file->pMethods != nullptr ? file : nullptr;
}

// While this object lives, SQLite calls methods() instead of the file's own. Hooks of one file must
// end in the reverse order. Thread: the connection's thread.
template <class Owner>
class FileHook {
 public:
  // Does nothing if the file is not open. Requires: an open file stays open.
  FileHook(Database& database, DatabaseFile which, Owner& owner)
      : file_{file_of(database, which)}, owner_{&owner} {
    if (file_ == nullptr) return;
    methods_ = *(original_ = file_->pMethods);
    file_->pMethods = &methods_;
  }
  ~FileHook() {
    if (file_ != nullptr) file_->pMethods = original_;
  }
  FileHook(const FileHook&) = delete;
  FileHook& operator=(const FileHook&) = delete;

  [[nodiscard]] sqlite3_io_methods& methods() { return methods_; }

  // For the replaced methods.
  [[nodiscard]] static Owner& owner_of(sqlite3_file* file) {
    return *reinterpret_cast<const FileHook*>(file->pMethods)->owner_;
  }
  template <auto Method, class... Args>
  int call_original(Args... args) {
    file_->pMethods = original_;
    const int code = (original_->*Method)(file_, args...);
    file_->pMethods = &methods_;
    return code;
  }

 private:
  sqlite3_io_methods methods_{};  // must be first: owner_of() casts a pointer to it
  sqlite3_file* file_;
  const sqlite3_io_methods* original_ = nullptr;
  Owner* owner_;
};

}  // namespace quorate::backend
