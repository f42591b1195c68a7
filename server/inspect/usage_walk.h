// The first half of finding what takes the space: a walk over the index.
//
// The index has the keys in their order, but not the sizes of the values. The backend has the
// sizes, in the order of the rows. So the walk collects the rows of many keys in a chunk, and
// UsageTally reads their sizes in one pass over the backend. Memory is that of one chunk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "server/inspect/key_spans.h"

namespace quorate::inspect {

// A key, or a folder. Bytes are those of keys and values.
struct Space {
  std::string key;
  bool is_folder = false;
  std::int64_t keys = 0;
  std::int64_t bytes = 0;
  std::int64_t history_revisions = 0;
  std::int64_t history_bytes = 0;
};

struct UsageChunk {
  struct Value {
    RowNumber row;
    std::uint32_t space = 0;  // the position in `spaces`
    bool is_history = false;
  };
  // In the order of the keys, without the bytes of the values. The first may continue the last of
  // the chunk before.
  std::deque<Space> spaces;
  std::vector<Value> values;
};

// Thread: main. The index may change between slices, but no further compaction may begin.
class UsageWalk {
 public:
  struct Query {
    std::string separator;
    std::int64_t depth = 1;
    Revision at;
    Revision compacted;
    std::size_t chunk_bytes = std::size_t{32} << 20;
  };

  UsageWalk(KeySpans spans, Query query) : spans_{std::move(spans)}, query_{std::move(query)} {}

  // Does one slice. True when the chunk is full, or the walk is done.
  [[nodiscard]] bool advance(const mvcc::KeyIndex& index);
  [[nodiscard]] UsageChunk take_chunk();
  [[nodiscard]] bool is_done() const { return spans_.is_empty(); }

 private:
  void walk_first_span(const mvcc::KeyIndex& index);
  void add_key(std::string_view key, const mvcc::KeyChanges& changes);
  [[nodiscard]] Space& space_of(std::string_view key);

  KeySpans spans_;
  Query query_;
  UsageChunk chunk_;
  std::size_t chunk_bytes_ = 0;
  std::int64_t work_left_ = 0;  // in this slice
  // A slice may end within the changes of a key. That key comes next, from this revision back.
  std::optional<Revision> rest_of_key_;
};

}  // namespace quorate::inspect
