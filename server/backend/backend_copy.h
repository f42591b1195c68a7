// Copies the backend's live data into a new file, in slices between the writer's transactions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "server/backend/snapshot/row_loader.h"
#include "server/backend/sqlite/sqlite.h"

namespace quorate::backend {

// Rows never change, and new ones get higher numbers. So the copy needs no read snapshot, which
// would hold up the checkpoints: it follows the table to its end, and repeats the compactions. The
// other tables are copied last, in one step. Rows keep their numbers, so the key index stays valid.
//
// Each row must match its checksum, and the whole copy must match the source's manifest.
//
// Thread: the writer thread. Failures throw SqliteError, and make the copy unusable.
class BackendCopy {
 public:
  // False if the manifest lacks a checksum to verify a copy with. Also for a symbolic link, whose
  // target a rename would not replace.
  [[nodiscard]] static bool is_possible(Database& source);
  // Removes the copy of this backend that a crash has left.
  static void remove_leftover(const std::string& backend_path);

  explicit BackendCopy(std::string backend_path);
  ~BackendCopy();  // removes the file, unless it was renamed
  BackendCopy(const BackendCopy&) = delete;
  BackendCopy& operator=(const BackendCopy&) = delete;

  [[nodiscard]] std::string path() const;
  [[nodiscard]] std::int64_t file_bytes() const;

  // Copies the next few megabytes. Returns true if the copy now has all rows.
  [[nodiscard]] bool copy_slice(Database& source);
  // Call for the rows that were deleted from the source. Requires: the numbers ascend.
  void drop(std::span<const RowNumber> rows);
  // Requires: copy_slice() has returned true, and the source has not changed since.
  // Ensures: the file is durable, and has the owner and the permissions of `source_file`.
  void finish(Database& source, int source_file);

 private:
  std::string backend_path_;
  std::optional<RowLoader> loader_;  // from the first slice until finish()
  RowNumber last_row_;
};

}  // namespace quorate::backend
