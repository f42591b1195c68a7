// Keeps the backend's main file unchanged between two checkpoints, and lends it to MappedRows.
//
// Commits go to the write-ahead file, so after a complete checkpoint the main file holds one
// committed state until the next checkpoint. Rows never change, so that state serves every row that
// it has. An open read transaction keeps other processes, such as an sqlite3 shell, from making a
// checkpoint: SQLite copies no page that a reader's state lacks (https://sqlite.org/wal.html,
// "Concurrency"). The transaction does not keep the write-ahead file from being restarted, because
// it needs none of its pages.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "server/backend/mapped/mapped_rows.h"
#include "server/backend/sqlite/kept_file.h"
#include "server/backend/sqlite/sqlite.h"

namespace quorate::backend {

// Thread: the writer thread. Failures throw SqliteError.
class FrozenFile {
 public:
  // The arguments must outlive this object. `writer` is the file's only writing connection.
  FrozenFile(Database& writer, const KeptFile& file, MappedRows& rows)
      : writer_{writer}, file_{file}, rows_{rows} {}
  ~FrozenFile() { thaw(); }
  FrozenFile(const FrozenFile&) = delete;
  FrozenFile& operator=(const FrozenFile&) = delete;

  // Call after a complete checkpoint. Lends nothing if the file cannot be read or mapped: the
  // reader threads then serve all rows, and report any corruption.
  void freeze() { freeze(Checkpoint::ended); }
  // The same for a checkpoint that has copied everything, and still waits for the disk. This
  // transaction needs the write-ahead file, so call freeze() when the checkpoint has ended.
  void freeze_early() { freeze(Checkpoint::syncing); }
  // Call before a checkpoint.
  void thaw();

  [[nodiscard]] bool is_frozen() const { return reading_ && (!map_ || map_->is_valid()); }

 private:
  enum class Checkpoint : std::uint8_t { syncing, ended };
  void freeze(Checkpoint checkpoint);
  [[nodiscard]] std::size_t begin_reading(RowTree& tree);  // returns the size of the file
  void lend(RowTree tree, std::size_t bytes);

  Database& writer_;
  const KeptFile& file_;
  MappedRows& rows_;
  std::optional<MappedFile> map_;
  std::optional<Database> reader_;
  std::optional<Transaction> reading_;
};

}  // namespace quorate::backend
