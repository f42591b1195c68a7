// Fetches rows by number: the newest from the store's cache, the others from the backend.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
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

  // Returns the rows in the order asked for. Returns nothing if some are only on the disk, or if
  // together they are larger than `bytes_max`.
  [[nodiscard]] std::optional<std::vector<mvcc::RowPtr>> find_in_memory(
      const std::vector<RowNumber>& numbers, std::size_t bytes_max) const;
  using Done = Callback<void(Result<std::vector<mvcc::RowPtr>>)>;
  // Delivers the rows in the order asked for. `done` may run inside the call, and may outlive this
  // object.
  // Requires: the caller holds a pin that is older than any compaction that could drop the rows.
  void fetch(const std::vector<RowNumber>& numbers, Done done) const;

 private:
  // Has a null for each row that a reader thread must read.
  [[nodiscard]] std::vector<mvcc::RowPtr> find(std::span<const RowNumber> numbers,
                                               std::size_t copied_bytes_max) const;

  mvcc::Store& store_;
  BackendPort& backend_;
};

}  // namespace quorate::replica
