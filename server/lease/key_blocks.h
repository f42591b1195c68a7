// Memory for attached keys: small blocks with 32-bit addresses. The links between blocks and the
// hash table cost half as much as with pointers, and a block has no heap overhead.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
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
  // Frees all blocks at once. Keeps one chunk of memory.
  void give_all();

  [[nodiscard]] void* at(Address block) const {
    return chunks_[block / kChunkUnits].get() + block % kChunkUnits * kUnit;
  }

 private:
  static constexpr std::size_t kUnit = 8;
  static constexpr std::size_t kChunkUnits = 8192;  // 64 KiB; all addresses: 32 GiB

  static std::size_t units_for(std::size_t bytes) { return (bytes + kUnit - 1) / kUnit; }

  std::vector<std::unique_ptr<std::byte[]>> chunks_;
  std::size_t next_ = kChunkUnits;  // the first never-used unit in the last chunk
  // Free lists by size in units. Each free block begins with the address of the next.
  std::array<Address, kBlockBytesMax / kUnit + 1> free_{};
};

}  // namespace quorate::lease
