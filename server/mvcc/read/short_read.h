// Reads a short range at a fixed revision, on any thread, while the main thread changes the store.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "server/mvcc/store.h"

namespace quorate::mvcc {

// Fills the empty places of `rows` with those rows of `numbers` that it has without waiting, up to
// `bytes_max`.
using ReadResident = std::function<void(std::span<const RowNumber> numbers, std::span<RowPtr> rows,
                                        std::size_t bytes_max)>;

struct ShortRead {
  std::vector<RowPtr> rows{};  // copies, which belong to the calling thread
  std::int64_t count = 0;
  bool has_more = false;
};

// `newest` stands for the store's revision; the store may have later ones. Returns nothing if the
// main thread must serve the range: it is long, sorted or filtered, it fails, or one of its rows is
// not in memory. A row that contradicts the index counts as not in memory. So this read needs no
// pin against a compaction or a snapshot.
[[nodiscard]] std::optional<ShortRead> read_short(const Store& store, const RangeOp& op,
                                                  Revision newest, const ReadResident& resident);

}  // namespace quorate::mvcc
