// Classes that own SQLite's handles.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "server/backend/sqlite/open_scans.h"
#include "server/backend/sqlite/sqlite_error.h"

struct sqlite3;
struct sqlite3_stmt;

namespace quorate::backend {

// Call before any SQLite function that needs no connection.
void set_up_sqlite();
// Throws SqliteError if the library was built without a feature that the backend needs.
void check_sqlite_features();

class VirtualFile;

// A connection. Thread: one thread at a time. Every failure throws SqliteError.
//
// Any call can find the file locked, in WAL mode too (https://sqlite.org/wal.html, "Sometimes
// queries return SQLITE_BUSY"): an sqlite3 shell may be checkpointing, or recovering after a crash.
// Calls wait `kTimeout` for the lock before they fail with Cause::busy.
class Database {
 public:
  enum class Access : std::uint8_t {
    read,
    scan,  // reads much of the file sequentially (sqlite/scan_files.h)
    write,
  };
  static constexpr std::chrono::milliseconds kTimeout{5000};

  // A read or scan connection locks the file at once, under this mutex. So it never has the file
  // open without a lock while that is replaced (backend_file.h). Global like SQLite's locks.
  [[nodiscard]] static std::recursive_mutex& opening_mutex();

  Database(const std::string& path, Access access);
  // Creates a database in `file`, which must outlive this connection. Errors name `path`.
  Database(const std::string& path, VirtualFile& file);
  ~Database();
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  void execute(const char* sql);
  [[nodiscard]] std::int64_t number(const char* sql);  // the first column of the first row
  [[nodiscard]] std::string text(const char* sql);
  [[nodiscard]] sqlite3* handle() const { return handle_; }
  [[nodiscard]] const std::string& path() const { return path_; }
  [[noreturn]] void refuse() const;  // throws the newest error

  // Copies this database to a new file at `path`. Others may write to this database meanwhile.
  void copy_to(const std::string& path);

  // Calls fail soon after any thread sets `is_cancelled`. The flag must outlive the connection.
  void stop_when(const std::atomic<bool>& is_cancelled);

  // The next read goes to the file, not to this connection's cache.
  void forget_pages();
  void ignore_triggers();
  // How long calls wait for a lock.
  void set_busy_timeout(std::chrono::milliseconds time);

  // `callback` runs after each commit, with the number of pages in the write-ahead file. This turns
  // off SQLite's automatic checkpoints.
  void on_commit(std::function<void(std::size_t pages)> callback);
  // Copies the write-ahead file into the database file without waiting for readers. Returns false
  // if readers still need part of the write-ahead file.
  bool checkpoint();
  // Makes the write-ahead file empty. False when readers still need it.
  // Requires: everything was copied, and the database file is durable.
  bool truncate_write_ahead();

 private:
  void open(int mode, const char* files);
  [[nodiscard]] bool has_moved() const;

  std::string path_;
  std::optional<OpenScan> scan_;
  sqlite3* handle_ = nullptr;
  std::function<void(std::size_t)> on_commit_;
};

[[nodiscard]] SqliteError corruption_in(const Database& database, const std::string& what);

// A prepared statement, used again and again. Values bound as bytes are not copied: they must live
// until the next reset().
class Statement {
 public:
  Statement(Database& database, const char* sql);
  ~Statement();
  Statement(const Statement&) = delete;
  Statement& operator=(const Statement&) = delete;

  Statement& bind(int position, std::int64_t value);
  Statement& bind_blob(int position, std::string_view value);
  Statement& bind_text(int position, std::string_view value);
  Statement& bind_null(int position);
  bool step();  // true while there are rows
  void reset();
  void run() {  // for statements without rows
    step();
    reset();
  }

  [[nodiscard]] std::int64_t column(int position) const;  // 0 for NULL
  [[nodiscard]] bool is_null(int position) const;
  [[nodiscard]] std::string_view bytes(int position) const;  // valid until step() or reset()
  // Steps through all rows, and returns the sum of their checksums.
  [[nodiscard]] std::uint32_t sum_rows();

 private:
  friend void copy_table(Database& from, Database& to, const std::string& table);
  void check(int code) const;

  Database& database_;
  sqlite3_stmt* handle_ = nullptr;
};

// Replaces the content of `to` with the content of `from`, in one transaction. Pages are copied
// unchanged. Other connections to `to` see the change in their next transaction.
// Requires: no statement of `to` is being stepped.
void copy_database(Database& from, Database& to);
void copy_table(Database& from, Database& to, const std::string& table);  // values keep their types

// Rolls back unless committed.
class Transaction {
 public:
  // `write` takes the write lock at once. A transaction that asked for the lock later could find
  // that another connection has written meanwhile, and then waiting would not help.
  enum class Kind : std::uint8_t { read, write };
  explicit Transaction(Database& database, Kind kind = Kind::read) : database_{database} {
    database_.execute(kind == Kind::write ? "BEGIN IMMEDIATE" : "BEGIN");
  }
  ~Transaction();
  void commit();

 private:
  Database& database_;
  bool is_open_ = true;
};

}  // namespace quorate::backend
