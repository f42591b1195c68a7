#include "server/lease/key_blocks.h"

#include <cstring>
#include <limits>

#include "common/ensure.h"

namespace quorate::lease {

KeyBlocks::Address KeyBlocks::take(std::size_t bytes) {
  ENSURE(bytes > 0);
  ENSURE(bytes <= kBlockBytesMax);
  const std::size_t units = units_for(bytes);
  std::set<std::size_t>& with_space = with_space_[units];
  if (with_space.empty()) with_space.insert(add_chunk());
  const std::size_t number = *with_space.begin();
  Chunk& chunk = chunks_[number];
  Address block = chunk.free;
  if (block != 0) {
    std::memcpy(&chunk.free, at(block), sizeof(Address));
  } else {  // the taken blocks have no gaps
    block = static_cast<Address>(number * kChunkUnits + chunk.taken_count * units);
  }
  if (++chunk.taken_count == kChunkUnits / units) with_space.erase(with_space.begin());
  return block;
}

void KeyBlocks::give(Address block, std::size_t bytes) {
  ENSURE(block != 0);
  const std::size_t units = units_for(bytes);
  std::set<std::size_t>& with_space = with_space_[units];
  const std::size_t number = block / kChunkUnits;
  Chunk& chunk = chunks_[number];
  if (chunk.taken_count == kChunkUnits / units) with_space.insert(number);
  std::memcpy(at(block), &chunk.free, sizeof(Address));
  chunk.free = block;
  --chunk.taken_count;
  // The last chunk with space stays, or a single lock would allocate a chunk each time.
  if (chunk.taken_count > 0 || with_space.size() == 1) return;
  chunk = {};
  with_space.erase(number);
  vacant_.push_back(number);
}

std::size_t KeyBlocks::add_chunk() {
  if (vacant_.empty()) {
    ENSURE(chunks_.size() < std::numeric_limits<Address>::max() / kChunkUnits);
    vacant_.push_back(chunks_.size());
    chunks_.emplace_back();
  }
  const std::size_t number = vacant_.back();
  vacant_.pop_back();
  chunks_[number].bytes = std::make_unique_for_overwrite<std::byte[]>(kChunkUnits * kUnit);
  return number;
}

}  // namespace quorate::lease
