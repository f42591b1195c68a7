// Memory for attached keys: small blocks with 32-bit addresses. The links between blocks and the
// hash table cost half as much as with pointers, and a block has no heap overhead.
//
// A chunk holds blocks of one size, and returns to the heap when it is empty. New blocks go into
// the lowest chunk that has space, so the other chunks drain after a peak.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <vector>

namespace quorate::lease {

// Thread: main.
class KeyBlocks {
 public:
  using Address = std::uint32_t;  // 0 = none
  static constexpr std::size_t kBlockBytesMax = 512;

  // Aligned to 8. Requires: 0 < bytes <= kBlockBytesMax.
  [[nodiscard]] Address take(std::size_t bytes);
  // Frees a block. Requires: `bytes` is the size that take() was given.
  void give(Address block, std::size_t bytes);

  [[nodiscard]] void* at(Address block) const {
    return chunks_[block / kChunkUnits].bytes.get() + block % kChunkUnits * kUnit;
  }
  [[nodiscard]] std::size_t chunk_count() const { return chunks_.size() - 1 - vacant_.size(); }

 private:
  static constexpr std::size_t kUnit = 8;
  static constexpr std::size_t kChunkUnits = 8192;  // 64 KiB; all addresses: 32 GiB

  struct Chunk {
    std::unique_ptr<std::byte[]> bytes;
    std::uint32_t taken_count = 0;
    Address free = 0;  // a list: each free block begins with the address of the next
  };

  static std::size_t units_for(std::size_t bytes) { return (bytes + kUnit - 1) / kUnit; }
  [[nodiscard]] std::size_t add_chunk();

  std::vector<Chunk> chunks_ = std::vector<Chunk>(1);  // chunk 0 is unused: address 0 means none
  std::vector<std::size_t> vacant_;                    // the numbers of freed chunks
  // The numbers of the chunks that have space, by their blocks' size in units.
  std::array<std::set<std::size_t>, kBlockBytesMax / kUnit + 1> with_space_;
};

}  // namespace quorate::lease
