// The key index's allocator. The owner of each block knows its size, so cost() is exact. Thread:
// main.
#pragma once

#include <cstddef>

namespace quorate::mvcc::keytree {

// Thread: main.
class Blocks {
 public:
  Blocks() = default;
  Blocks(const Blocks&) = delete;
  Blocks& operator=(const Blocks&) = delete;

  // Aligned for every type; never null.
  [[nodiscard]] void* take(std::size_t bytes);
  // Requires: `bytes` is the size that was passed to take().
  void give(void* block, std::size_t bytes) noexcept;

  // The memory of all allocated blocks, including malloc's overhead.
  [[nodiscard]] std::size_t cost() const { return cost_; }
  // The memory that glibc's malloc uses for such a block: one word more, rounded up to 16 bytes,
  // and at least 32.
  [[nodiscard]] static std::size_t cost_of(std::size_t bytes);

 private:
  std::size_t cost_ = 0;
};

}  // namespace quorate::mvcc::keytree
