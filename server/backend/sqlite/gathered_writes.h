// SQLite writes each page with a system call of its own, and each page of the write-ahead file with
// two. This class joins the writes that follow each other in the file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>

#include "server/backend/sqlite/file_hook.h"

namespace quorate::backend {

// Thread: the connection's thread.
class GatheredWrites {
 public:
  // For the write-ahead file: create it inside a write transaction, and destroy it after the
  // commit. The commit's last frame empties the buffer, before SQLite shows the commit to others.
  //
  // For the main file: create it around a checkpoint. The end of its copying empties the buffer. A
  // checkpoint that meets a reader's lock has no sync that could report a failed write, so its
  // writes pass unchanged.
  //
  // Pages that extend the main file are written one by one. A longer write would make a large folio
  // in the page cache. Each later change of a page would then count with the whole folio in
  // `write_bytes` of /proc/PID/io: three times the true bytes were measured.
  GatheredWrites(Database& database, DatabaseFile which, std::size_t page_bytes);

  [[nodiscard]] bool is_empty() const { return buffer_.empty(); }

 private:
  using Hook = FileHook<GatheredWrites>;

  template <auto Method, class... Args>
  static int after_flush(sqlite3_file* file, Args... args);
  static int on_write(sqlite3_file* file, const void* bytes, int size, sqlite3_int64 offset);
  static int on_lock(sqlite3_file* file, int offset, int count, int flags);
  static int on_control(sqlite3_file* file, int operation, void* argument);
  [[nodiscard]] int write(std::string_view bytes, std::uint64_t offset);
  [[nodiscard]] int flush();
  [[nodiscard]] bool is_at_frame(std::uint64_t offset) const;
  [[nodiscard]] bool ends_commit() const;

  Hook hook_;
  std::size_t frame_bytes_;  // 0 for the main file
  std::string buffer_;
  std::uint64_t offset_ = 0;  // of the buffer
  std::uint64_t gathered_end_ = std::numeric_limits<std::uint64_t>::max();
  bool is_gathering_ = true;
};

}  // namespace quorate::backend
