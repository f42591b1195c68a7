#include "server/backend/sqlite/sqlite.h"

#include <array>
#include <utility>

#include <sqlite3.h>

#include "common/byte_order.h"
#include "common/crc32c.h"
#include "common/sys/pulse.h"
#include "server/backend/sqlite/held_files.h"
#include "server/backend/sqlite/retrying_files.h"
#include "server/backend/sqlite/scan_files.h"
#include "server/backend/sqlite/short_read_ahead.h"
#include "server/backend/sqlite/side_files.h"
#include "server/backend/sqlite/virtual_file.h"

namespace quorate::backend {
namespace {

// Runs once, before the first connection. Each connection is used by one thread at a time, and we
// do not need the memory statistics, which would make all connections share a mutex. If other code
// in the process has used SQLite before, these calls fail harmlessly.
bool configure() {
  sqlite3_config(SQLITE_CONFIG_MULTITHREAD);
  sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
  return sqlite3_threadsafe() != 0;
}

SqliteError::Cause cause_of(int code) {
  // The index of the write-ahead file could not grow.
  if (code == SQLITE_IOERR_SHMSIZE) return SqliteError::Cause::full;
  if (code == SQLITE_IOERR_READ) return SqliteError::Cause::unreadable;
  switch (code & 0xff) {  // the primary result code
    case SQLITE_BUSY:
      return SqliteError::Cause::busy;
    case SQLITE_FULL:
      return SqliteError::Cause::full;
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
      return SqliteError::Cause::corrupt;
    default:
      return SqliteError::Cause::other;
  }
}

// No checksum covers the schema. A flipped bit there shows only as an unknown format, or as a
// table, a column or a primary key that the file lacks. Any other error in a valid statement is the
// library's.
bool is_about_schema(std::string_view error) {
  return error.starts_with("no such table") || error.find("column") != std::string_view::npos ||
         error.find("PRIMARY KEY") != std::string_view::npos || error == "unsupported file format";
}

}  // namespace

void set_up_sqlite() {
  static const bool is_configured = configure();
  if (!is_configured) throw SqliteError{"SQLite was built without threads"};
  static const bool is_hooked = use_held_directories() && use_short_read_ahead();
  if (!is_hooked) throw SqliteError{"the system calls of this SQLite cannot be replaced"};
}

// Without views or triggers, SQLite would even call an intact schema malformed.
void check_sqlite_features() {
  Database empty{":memory:", Database::Access::write};
  const char* const needs =
      "CREATE TABLE t (c); CREATE VIEW v AS SELECT c FROM t;"
      "CREATE TRIGGER r AFTER DELETE ON t BEGIN SELECT 1; END;"
      "SELECT 1 FROM dbstat, pragma_table_info('t')";
  if (sqlite3_exec(empty.handle(), needs, nullptr, nullptr, nullptr) == SQLITE_OK) return;
  throw SqliteError{std::string{"the library of SQLite "} + sqlite3_libversion() +
                    " lacks a feature: " + sqlite3_errmsg(empty.handle()) +
                    ". Use a build with SQLITE_ENABLE_DBSTAT_VTAB, and no SQLITE_OMIT option"};
}

std::recursive_mutex& Database::opening_mutex() {
  static std::recursive_mutex mutex;
  return mutex;
}

Database::Database(const std::string& path, VirtualFile& file) : path_{path} {
  open(SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, file.vfs_name());
}

Database::Database(const std::string& path, Access access) : path_{path} {
  set_up_sqlite();
  if (access == Access::write) {
    open(SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, retrying_files());
    return;
  }
  if (access == Access::scan) scan_.emplace(path);
  const std::lock_guard opening{opening_mutex()};
  // Another process may replace the file between the open and the first lock. SQLite would then use
  // the new file's write-ahead file with the old file, so open again.
  const char* const files = access == Access::scan ? scan_files() : retrying_files();
  for (open(SQLITE_OPEN_READONLY, files); has_moved(); open(SQLITE_OPEN_READONLY, files)) {
    sqlite3_close(handle_);
  }
}

void Database::open(int mode, const char* files) {
  // Debian's SQLite would take such a relative path for a URI (https://sqlite.org/uri.html).
  const std::string name = path_.starts_with("file:") ? "./" + path_ : path_;
  if (sqlite3_open_v2(name.c_str(), &handle_, mode | SQLITE_OPEN_NOMUTEX, files) == SQLITE_OK) {
    sqlite3_extended_result_codes(handle_, 1);
    set_busy_timeout(kTimeout);
    return;
  }
  const std::string why = handle_ == nullptr ? "out of memory" : sqlite3_errmsg(handle_);
  const SqliteError::Cause cause = cause_of(sqlite3_extended_errcode(handle_));
  sqlite3_close(handle_);
  throw SqliteError{path_ + ": " + why, cause};
}

// The first read takes the lock. Its errors are ignored here: the next read reports them.
bool Database::has_moved() const {
  sqlite3_exec(handle_, "PRAGMA schema_version", nullptr, nullptr, nullptr);
  int has_moved = 0;
  sqlite3_file_control(handle_, "main", SQLITE_FCNTL_HAS_MOVED, &has_moved);
  return has_moved != 0;
}

Database::~Database() {
  keep_side_files_if_exhausted(handle_, path_);
  sqlite3_close_v2(handle_);
}

void Database::refuse() const {
  throw SqliteError{path_ + ": " + sqlite3_errmsg(handle_),
                    cause_of(sqlite3_extended_errcode(handle_))};
}

void Database::copy_to(const std::string& path) {
  Database copy{path, Access::write};
  copy_database(*this, copy);
}

void Database::stop_when(const std::atomic<bool>& is_cancelled) {
  constexpr int kSteps = 1000;  // some microseconds
  const auto ask = [](void* flag) {
    return static_cast<const std::atomic<bool>*>(flag)->load() ? 1 : 0;
  };
  sqlite3_progress_handler(handle_, kSteps, ask, const_cast<std::atomic<bool>*>(&is_cancelled));
}

void Database::forget_pages() {
  sqlite3_db_release_memory(handle_);
}

void Database::ignore_triggers() {
  if (sqlite3_db_config(handle_, SQLITE_DBCONFIG_ENABLE_TRIGGER, 0, nullptr) != SQLITE_OK) refuse();
}

void Database::set_busy_timeout(std::chrono::milliseconds time) {
  sqlite3_busy_timeout(handle_, static_cast<int>(time.count()));
}

void Database::execute(const char* sql) {
  if (sqlite3_exec(handle_, sql, nullptr, nullptr, nullptr) != SQLITE_OK) refuse();
}

std::int64_t Database::number(const char* sql) {
  Statement statement{*this, sql};
  return statement.step() ? statement.column(0) : 0;
}

std::string Database::text(const char* sql) {
  Statement statement{*this, sql};
  return statement.step() ? std::string{statement.bytes(0)} : std::string{};
}

void Database::on_commit(std::function<void(std::size_t)> callback) {
  on_commit_ = std::move(callback);
  const auto tell = [](void* self, sqlite3*, const char* /*schema*/, int pages) {
    static_cast<Database*>(self)->on_commit_(static_cast<std::size_t>(pages));
    return SQLITE_OK;
  };
  sqlite3_wal_hook(handle_, tell, this);
}

bool Database::checkpoint() {
  int frames = 0;
  int copied = 0;
  const int code =
      sqlite3_wal_checkpoint_v2(handle_, nullptr, SQLITE_CHECKPOINT_PASSIVE, &frames, &copied);
  if (code == SQLITE_BUSY) return false;
  if (code != SQLITE_OK) refuse();
  return frames == copied;
}

bool Database::truncate_write_ahead() {
  const int code =
      sqlite3_wal_checkpoint_v2(handle_, nullptr, SQLITE_CHECKPOINT_TRUNCATE, nullptr, nullptr);
  if (code == SQLITE_BUSY) return false;
  if (code != SQLITE_OK) refuse();
  return true;
}

SqliteError corruption_in(const Database& database, const std::string& what) {
  return SqliteError{database.path() + " is corrupt: " + what, SqliteError::Cause::corrupt};
}

Statement::Statement(Database& database, const char* sql) : database_{database} {
  const int code =
      sqlite3_prepare_v3(database.handle(), sql, -1, SQLITE_PREPARE_PERSISTENT, &handle_, nullptr);
  if (code == SQLITE_OK) return;
  const std::string error = sqlite3_errmsg(database.handle());
  if (code != SQLITE_ERROR || !is_about_schema(error)) database.refuse();
  check_sqlite_features();  // the missing table may be one of the library's
  throw corruption_in(database, error);
}

Statement::~Statement() {
  sqlite3_finalize(handle_);
}

// Binding a value that is too long fails. Without this check, NULL would be stored instead.
void Statement::check(int code) const {
  if (code != SQLITE_OK) database_.refuse();
}

Statement& Statement::bind(int position, std::int64_t value) {
  check(sqlite3_bind_int64(handle_, position, value));
  return *this;
}

Statement& Statement::bind_blob(int position, std::string_view value) {
  // A null pointer would bind NULL instead of an empty value.
  const char* data = value.empty() ? "" : value.data();
  check(sqlite3_bind_blob64(handle_, position, data, value.size(), SQLITE_STATIC));
  return *this;
}

Statement& Statement::bind_text(int position, std::string_view value) {
  const char* data = value.empty() ? "" : value.data();
  check(sqlite3_bind_text64(handle_, position, data, value.size(), SQLITE_STATIC, SQLITE_UTF8));
  return *this;
}

Statement& Statement::bind_null(int position) {
  check(sqlite3_bind_null(handle_, position));
  return *this;
}

bool Statement::step() {
  const int code = sqlite3_step(handle_);
  if (code == SQLITE_ROW) return true;
  if (code == SQLITE_DONE) return false;
  sqlite3_reset(handle_);  // keeps the error, and lets the statement be used again
  database_.refuse();
}

void Statement::reset() {
  sqlite3_reset(handle_);
}

std::int64_t Statement::column(int position) const {
  return sqlite3_column_int64(handle_, position);
}

bool Statement::is_null(int position) const {
  return sqlite3_column_type(handle_, position) == SQLITE_NULL;
}

std::string_view Statement::bytes(int position) const {
  const auto* data = static_cast<const char*>(sqlite3_column_blob(handle_, position));
  const int size = sqlite3_column_bytes(handle_, position);
  return {data, static_cast<std::size_t>(size)};
}

std::uint32_t Statement::sum_rows() {
  std::uint32_t sum = 0;
  while (step()) {
    std::uint32_t checksum = 0;
    for (int at = 0; at < sqlite3_column_count(handle_); ++at) {
      const int type = sqlite3_column_type(handle_, at);
      const std::string_view content = type == SQLITE_INTEGER ? std::string_view{} : bytes(at);
      std::array<char, 1 + sizeof(std::uint64_t)> head{static_cast<char>(type)};
      put_little_endian(type == SQLITE_INTEGER ? static_cast<std::uint64_t>(column(at))
                                               : std::uint64_t{content.size()},
                        &head[1]);
      checksum = crc32c(crc32c(checksum, {head.data(), head.size()}), content);
    }
    sum += checksum;
  }
  reset();
  return sum;
}

// Copies in one step: a write by another connection between two steps would restart the copy. If
// the step could not get a lock, sqlite3_backup_finish() discards the copy but reports no error
// (https://sqlite.org/c3ref/backup_finish.html), so check the step's result too.
void copy_database(Database& from, Database& to) {
  sqlite3_backup* const copy = sqlite3_backup_init(to.handle(), "main", from.handle(), "main");
  if (copy == nullptr) to.refuse();
  constexpr int kPagesPerStep = 4096;  // all steps are one transaction
  int step = SQLITE_OK;
  for (; step == SQLITE_OK; Pulse::of_this_thread().beat()) {
    step = sqlite3_backup_step(copy, kPagesPerStep);
  }
  if (sqlite3_backup_finish(copy) != SQLITE_OK) to.refuse();
  if (step == SQLITE_DONE) return;
  throw SqliteError{to.path() + ": " + sqlite3_errstr(step), cause_of(step)};
}

void copy_table(Database& from, Database& to, const std::string& table) {
  Statement rows{from, ("SELECT * FROM " + table).c_str()};
  const int columns = sqlite3_column_count(rows.handle_);
  std::string sql = "INSERT INTO " + table + " VALUES (?";
  for (int column = 1; column < columns; ++column) sql += ", ?";
  for (Statement insert{to, (sql + ")").c_str()}; rows.step(); insert.run()) {
    for (int at = 0; at < columns; ++at) {
      const sqlite3_value* const value = sqlite3_column_value(rows.handle_, at);
      insert.check(sqlite3_bind_value(insert.handle_, at + 1, value));
    }
  }
}

Transaction::~Transaction() {
  if (!is_open_) return;
  // Fails only when SQLite has rolled back by itself.
  sqlite3_exec(database_.handle(), "ROLLBACK", nullptr, nullptr, nullptr);
}

void Transaction::commit() {
  database_.execute("COMMIT");
  is_open_ = false;
}

}  // namespace quorate::backend
