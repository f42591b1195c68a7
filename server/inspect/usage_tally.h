// The second half of finding what takes the space: adds the sizes of the values to the chunks of a
// UsageWalk, and keeps the largest entries.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/inspect/usage_walk.h"

namespace quorate::inspect {

// Thread: one thread at a time.
class UsageTally {
 public:
  // Returns the size of each row's value. The rows ascend.
  using ReadSizes = FunctionRef<Result<std::vector<std::uint32_t>>(std::span<const RowNumber>)>;

  explicit UsageTally(std::size_t limit) : limit_{limit} {}

  // Takes long. Pass the chunks in their order.
  [[nodiscard]] Status add(UsageChunk chunk, ReadSizes read_sizes);
  // Call once, after the last chunk. The largest entry comes first, and equal ones are in the order
  // of their keys. There are fewer than the limit if their keys are very long.
  [[nodiscard]] std::vector<Space> take_largest();
  [[nodiscard]] const Space& total() const { return total_; }

 private:
  void rank_open();

  std::size_t limit_;
  Space total_;
  std::optional<Space> open_;   // the next chunk may continue it
  std::vector<Space> largest_;  // a heap with the smallest on top
  std::size_t key_bytes_ = 0;   // of largest_
  std::int64_t dropped_ = -1;   // the size of the largest entry that did not fit
};

}  // namespace quorate::inspect
