// Copies the backend's live data into a new file, in slices between the writer's transactions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "server/backend/snapshot/row_loader.h"
#include "server/backend/sqlite/kept_file.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/mvcc/row_set.h"

namespace quorate::backend {

// Rows never change, and new ones get higher numbers. So the copy needs no read snapshot, which
// would hold up the checkpoints: it follows the table to its end, and repeats the compactions. The
// other tables are copied last, in one step. Rows keep their numbers, so the key index stays valid.
//
// Each row must match its checksum, and the whole copy must match the source's manifest. In
// the end the file is read back, also in slices.
//
// Thread: the writer thread. Failures throw SqliteError, and make the copy unusable.
class BackendCopy {
 public:
  // Each slice ends with an fsync, so the WAL waits for at most this much: 32 ms at 125 MB/s.
  static constexpr std::size_t kSliceBytes = std::size_t{4} << 20;

  // Says why no copy could replace this file. Null if one can.
  [[nodiscard]] static const char* obstacle(Database& source, const KeptFile& file);
  // The disk space that a copy of this backend takes now. Thread: any.
  [[nodiscard]] static std::int64_t file_bytes_for(const std::string& backend_path);
  // Removes the copy of this backend that a crash has left.
  static void remove_leftover(const std::string& backend_path);

  // The copy gets the owner and the permissions of `source_file`, which must outlive its first
  // slice.
  BackendCopy(std::string backend_path, const KeptFile& source_file);
  ~BackendCopy();  // removes the file, unless it was renamed
  BackendCopy(const BackendCopy&) = delete;
  BackendCopy& operator=(const BackendCopy&) = delete;

  [[nodiscard]] std::string path() const;
  [[nodiscard]] std::int64_t file_bytes() const { return file_bytes_for(backend_path_); }
  // False once a compaction has deleted rows from the copy.
  [[nodiscard]] bool is_packed() const { return is_packed_; }

  // True if deleting these rows from the copy would cost about as much as a new copy.
  [[nodiscard]] bool is_spoiled_by(const mvcc::RowSet& dropped) const;

  // Copies or reads back the next few megabytes. Returns true if the copy now has all rows, and
  // little is left to read.
  [[nodiscard]] bool copy_slice(Database& source);
  // Call for the rows that were deleted from the source. Requires: the numbers ascend.
  void drop(std::span<const RowNumber> rows);
  // Requires: copy_slice() has returned true, and the source has not changed since.
  // Ensures: the file is durable.
  void finish(Database& source);

 private:
  std::string backend_path_;
  int source_file_;
  PageChecksums pages_;
  std::optional<RowLoader> loader_;  // from the first slice until finish()
  RowNumber last_row_;
  std::size_t rows_ = 0;      // that were copied
  bool has_dropped_ = false;  // since the last slice
  bool is_packed_ = true;
};

}  // namespace quorate::backend
