#include "server/inspect/usage_tally.h"

#include <algorithm>
#include <utility>

namespace quorate::inspect {
namespace {

// The response stays below the 4 MiB that gRPC clients accept by default.
constexpr std::size_t kKeyBytesMax = std::size_t{2} << 20;

std::int64_t size_of(const Space& space) {
  return space.bytes + space.history_bytes;
}

bool ranks_before(const Space& a, const Space& b) {
  return size_of(a) != size_of(b) ? size_of(a) > size_of(b) : a.key < b.key;
}

void add_to(Space& sum, const Space& more) {
  sum.keys += more.keys;
  sum.bytes += more.bytes;
  sum.history_revisions += more.history_revisions;
  sum.history_bytes += more.history_bytes;
}

Status add_values(UsageChunk& chunk, UsageTally::ReadSizes read_sizes) {
  std::ranges::sort(chunk.values, {}, &UsageChunk::Value::row);
  std::vector<RowNumber> rows(chunk.values.size());
  std::ranges::transform(chunk.values, rows.begin(), &UsageChunk::Value::row);
  const auto sizes = read_sizes(rows);
  if (!sizes) return sizes.error();
  ENSURE(sizes->size() == rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    Space& space = chunk.spaces[chunk.values[i].space];
    (chunk.values[i].is_history ? space.history_bytes : space.bytes) += (*sizes)[i];
  }
  return {};
}

}  // namespace

Status UsageTally::add(UsageChunk chunk, ReadSizes read_sizes) {
  if (Status added = add_values(chunk, read_sizes); !added) return added;
  for (Space& space : chunk.spaces) {
    add_to(total_, space);
    if (open_ && open_->key == space.key) {
      add_to(*open_, space);
    } else {
      rank_open();
      open_ = std::move(space);
    }
  }
  return {};
}

void UsageTally::rank_open() {
  auto space = std::exchange(open_, std::nullopt);
  if (!space || size_of(*space) <= dropped_) return;
  key_bytes_ += space->key.size();
  largest_.push_back(*std::move(space));
  std::ranges::push_heap(largest_, ranks_before);
  while (largest_.size() > limit_ || (key_bytes_ > kKeyBytesMax && largest_.size() > 1)) {
    std::ranges::pop_heap(largest_, ranks_before);
    dropped_ = size_of(largest_.back());
    key_bytes_ -= largest_.back().key.size();
    largest_.pop_back();
  }
}

std::vector<Space> UsageTally::take_largest() {
  rank_open();
  std::ranges::sort_heap(largest_, ranks_before);
  return std::move(largest_);
}

}  // namespace quorate::inspect
