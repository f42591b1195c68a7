// Reads rows of the table by number, on a connection of its own.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "server/backend/sqlite.h"
#include "server/mvcc/row.h"
#include "server/replica/ports.h"

namespace quorate::backend {

// Thread: the reader's thread. Failures throw SqliteError.
class RowReader {
 public:
  explicit RowReader(const std::string& path);

  // In the order asked for. A number that is not in the table throws.
  [[nodiscard]] std::vector<mvcc::RowPtr> read(const std::vector<RowNumber>& numbers);
  [[nodiscard]] std::vector<mvcc::RowPtr> scan(const replica::HistoryPart& part);
  [[nodiscard]] RowNumber locate(Revision main);

 private:
  using Numbers = std::span<const RowNumber>;
  // Consecutive numbers are read in one go, at a third of the cost; so are many others, which saves
  // less.
  void read_one(RowNumber row, std::vector<mvcc::RowPtr>& out);
  void read_run(Numbers numbers, std::vector<mvcc::RowPtr>& out);
  void read_list(Numbers numbers, std::vector<mvcc::RowPtr>& out);

  Database database_;
  Statement run_;
  Statement one_;
  Statement list_;
  Statement next_;
  Statement newest_;
  Database scanned_;
  Statement scan_;
};

// A row from a statement's columns: row, main, sub, key, value, create_revision, version, lease,
// deleted.
[[nodiscard]] mvcc::RowPtr row_of(const Statement& statement);

}  // namespace quorate::backend
