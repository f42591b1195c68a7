// Fetches rows by number: from memory if possible, otherwise from the backend.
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
  Rows(mvcc::Store& store, BackendPort& backend) : store_{store}, backend_{backend} {}

  // Returns the rows in the order asked for. Returns nothing if some are only in the backend, or if
  // together they are larger than `bytes_max`.
  [[nodiscard]] std::optional<std::vector<mvcc::RowPtr>> find_in_memory(
      const std::vector<RowNumber>& numbers, std::size_t bytes_max) const;
  using Done = Callback<void(Result<std::vector<mvcc::RowPtr>>)>;
  // Delivers the rows in the order asked for. `done` runs inside the call if all are in memory, and
  // may outlive this object. Returns how many rows are looked up in the backend.
  // Requires: the caller holds a pin that is older than any compaction that could drop the rows.
  std::size_t fetch(const std::vector<RowNumber>& numbers, Done done) const;

 private:
  [[nodiscard]] mvcc::RowPtr find(RowNumber number) const;  // null: only in the backend

  mvcc::Store& store_;
  BackendPort& backend_;
};

}  // namespace quorate::replica
