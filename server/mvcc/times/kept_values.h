// Walks the values that a compaction keeps, a slice of the keys at a time.
#pragma once

#include <cstddef>
#include <string>

#include "common/function_ref.h"
#include "server/mvcc/key_index.h"

namespace quorate::mvcc {

// A walk visits every key. So it is worth its cost only if it may free some bytes for each key.
inline constexpr std::size_t kKeysPerSweptSpan = 16;

// A later compaction may run during the walk. It only removes values.
class KeptValues {
 public:
  explicit KeptValues(Revision compacted) : compacted_{compacted} {}

  // `visit` gets the revision that wrote each value. Returns true after the last key.
  [[nodiscard]] bool visit_slice(const KeyIndex& index, FunctionRef<void(Revision)> visit);

 private:
  Revision compacted_;
  std::string from_;  // the next key
};

}  // namespace quorate::mvcc
