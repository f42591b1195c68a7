// Fetches rows by number, from memory where they are, else from the table's file.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "common/callback.h"
#include "common/result.h"
#include "server/mvcc/store.h"
#include "server/replica/ports.h"

namespace quorate::replica {

// Thread: main.
class Rows {
 public:
  Rows(mvcc::Store& store, BackendPort& file) : store_{store}, file_{file} {}

  // All of them, in the order asked for; nothing when some are in the file only, or when they are
  // larger than `bytes_max` together.
  [[nodiscard]] std::optional<std::vector<mvcc::RowPtr>> find_in_memory(
      const std::vector<RowNumber>& numbers, std::size_t bytes_max) const;
  using Done = Callback<void(Result<std::vector<mvcc::RowPtr>>)>;
  // In the order asked for. `done` runs inside the call when all are in memory. The caller holds a
  // pin that is older than any compaction that could drop them. `done` may outlive this object.
  // Returns how many are looked up in the file.
  std::size_t fetch(const std::vector<RowNumber>& numbers, Done done) const;

 private:
  [[nodiscard]] mvcc::RowPtr find(RowNumber number) const;  // null: in the file only

  mvcc::Store& store_;
  BackendPort& file_;
};

}  // namespace quorate::replica
