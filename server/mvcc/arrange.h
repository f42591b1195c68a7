// The last step of a range read: filter, sort and limit the fetched rows.
#pragma once

#include <vector>

#include "server/mvcc/operation.h"
#include "server/mvcc/row.h"

namespace quorate::mvcc {

// Takes rows in key order, and filters, sorts and limits them as `op` asks. Returns true if the
// limit has cut off matching rows.
[[nodiscard]] bool arrange(const RangeOp& op, std::vector<RowPtr>& rows);

}  // namespace quorate::mvcc
