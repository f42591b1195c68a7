// Reads the sizes of values without reading the values.
#pragma once

#include <atomic>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/id.h"
#include "common/result.h"

namespace quorate::backend {

// Goes once through the backend's file at `path`, on a connection of its own. Any thread may call
// this. Fails if a row is missing, and soon after any thread sets `is_cancelled`.
// Requires: `rows` ascend.
[[nodiscard]] Result<std::vector<std::uint32_t>> read_value_sizes(
    const std::string& path, std::span<const RowNumber> rows,
    const std::atomic<bool>& is_cancelled);

}  // namespace quorate::backend
