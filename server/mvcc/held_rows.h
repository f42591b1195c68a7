// Rows on which an operation depends. The caller holds them, because the cache may evict some while
// others are read from the backend.
#pragma once

#include <functional>

#include <boost/unordered/unordered_flat_map.hpp>

#include "server/mvcc/row.h"

namespace quorate::mvcc {

using HeldRows = boost::unordered_flat_map<RowNumber, RowPtr, std::hash<RowNumber>>;

}  // namespace quorate::mvcc
