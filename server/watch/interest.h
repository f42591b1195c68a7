// A range of keys that somebody watches.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "server/mvcc/key_range.h"

namespace quorate::watch {

struct Watcher;

// There is one Interest per distinct range, so that 1,000 watchers of a key are found at once. The
// RangeIndex creates and destroys it, and identifies it by its address.
struct Interest {
  Watcher* first = nullptr;  // the watchers to match, linked through Watcher::next
  std::uint32_t users = 0;   // all of its watchers, parked ones too
  mvcc::KeyRange::Shape shape = mvcc::KeyRange::Shape::single;

  Interest() = default;
  Interest(const Interest&) = delete;
  Interest& operator=(const Interest&) = delete;
};

}  // namespace quorate::watch
