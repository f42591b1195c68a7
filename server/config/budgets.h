// How the server divides its memory. Each budget is a share of the usable memory, up to a maximum.
// docs/reference/load.md has the same table.
#pragma once

#include <cstdint>

namespace quorate::config {

// All in bytes.
struct Budgets {
  std::uint64_t responses = 0;    // the default of --client-memory-bytes
  std::uint64_t value_cache = 0;  // the default of --value-cache-bytes
  std::uint64_t proposals = 0;    // that are not committed yet
  std::uint64_t backlog = 0;      // of the backend
  std::uint64_t inflight = 0;     // entries on their way to or from one member
  std::uint64_t events = 0;       // the newest ones, for watches
  std::uint64_t archive = 0;      // changes that wait for the disk of a continuous backup
  std::uint64_t index = 0;        // keys, their history and v2, with compaction by size
};

// The budgets for clients always have space for a request of `request_bytes_max`.
[[nodiscard]] Budgets budgets_for(std::uint64_t memory_bytes, std::uint64_t request_bytes_max);

}  // namespace quorate::config
