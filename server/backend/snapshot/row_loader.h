// Fills a new table with many rows, several times as fast as the writer of a running server.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "server/backend/row_insert.h"
#include "server/backend/sqlite.h"
#include "server/backend/vfs/bulk_file.h"
#include "server/backend/work_ring.h"
#include "server/mvcc/row.h"

namespace quorate::backend {

// There is no journal: after a crash or a failure the file is worth nothing, and must be removed.
// Thread: one thread; SQLite works on another meanwhile. Failures throw SqliteError, at the latest
// from finish().
class RowLoader {
 public:
  // Requires: there is no such file, or an empty one.
  explicit RowLoader(const std::string& path);

  // Requires: numbers and revisions ascend.
  void add(const mvcc::Row::Fields& fields, std::string_view key, std::string_view value);
  // Once, at the end. The file is whole and durable then.
  void finish();

 private:
  struct Batch {
    std::vector<char> bytes;  // never grows beyond its capacity: the rows point into it
    std::vector<mvcc::StoredRow> rows;

    std::string_view keep(std::string_view text);
  };

  void drain();
  void insert(Batch& batch);

  BulkFile file_;  // first: closed after the connection
  Database database_;
  std::optional<Transaction> transaction_;
  std::optional<RowInsert> insert_;
  WorkRing<Batch> ring_;  // last: ends before what it works on
};

}  // namespace quorate::backend
