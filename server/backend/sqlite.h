// SQLite's handles as owners. Its header stays in this folder.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "server/backend/sqlite_error.h"

struct sqlite3;
struct sqlite3_stmt;

namespace quorate::backend {

// Call it before any function of SQLite that needs no connection.
void set_up_sqlite();

class VirtualFile;

// A connection. Thread: one thread at a time. Every failure throws SqliteError.
//
// Any call can find the file locked, in WAL mode too (https://sqlite.org/wal.html, "Sometimes
// queries return SQLITE_BUSY"): by a shell that checkpoints, or that recovers after a crash. Calls
// wait `kTimeout` for the lock before they fail with Cause::busy.
class Database {
 public:
  enum class Access : std::uint8_t {
    read,
    scan,  // reads much of the table, in its order (scan_files.h)
    write,
  };
  static constexpr std::chrono::milliseconds kTimeout{5000};

  // Unless it writes, it takes part in the file's locks at once: from then on no other file takes
  // the place of this one (replace_backend.h) before this connection is closed.
  Database(const std::string& path, Access access);
  // A new database in `file`, which outlives it. Errors name `path`.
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

  // Makes a new database of all that this one holds now. Others may write to it meanwhile.
  void copy_to(const std::string& path);

  // Once `is_cancelled`, by any thread, calls soon fail; it outlives the connection.
  void stop_when(const std::atomic<bool>& is_cancelled);

  // How long calls wait for a lock.
  void set_busy_timeout(std::chrono::milliseconds time);

  // Ends the write-ahead file and keeps everybody else out for as long as this connection lives.
  // False, and nothing has changed: somebody else has the file open.
  bool lock_out_others();

  // After each commit, with the number of pages in the write-ahead file. SQLite makes no
  // checkpoints by itself then.
  void on_commit(std::function<void(std::size_t pages)> callback);
  // Copies the write-ahead file into the database file without waiting for readers. False: they
  // still need some of it.
  bool checkpoint();
  // Makes the write-ahead file empty. False when readers still need it.
  // Requires: everything was copied, and the database file is durable.
  bool truncate_write_ahead();

 private:
  void open(int mode, const char* files = nullptr);
  [[nodiscard]] bool has_moved() const;

  std::string path_;
  sqlite3* handle_ = nullptr;
  std::function<void(std::size_t)> on_commit_;
};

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

 private:
  void check(int code) const;

  Database& database_;
  sqlite3_stmt* handle_ = nullptr;
};

// Everything in `to` gives way to what `from` holds, as one transaction: pages are copied as they
// are, and other connections to `to` see the change with their next transaction.
// Requires: no statement of `to` is being stepped.
void copy_database(Database& from, Database& to);

// Rolls back unless committed.
class Transaction {
 public:
  // `write` takes the file's lock for writing at once: a transaction that asked for it later could
  // find that somebody else has written meanwhile, and then waiting would not help.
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
