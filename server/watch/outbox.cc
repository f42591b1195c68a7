#include "server/watch/outbox.h"

#include <algorithm>
#include <utility>

#include "common/byte_order.h"
#include "common/ensure.h"

namespace quorate::watch {

// Reserves space for the copied part of a message, to allocate once and not for each field.
void Outbox::make_space(std::size_t bytes) {
  const std::size_t needed = tail_.size() + bytes;
  if (needed <= tail_.capacity()) return;
  if (needed > kChunkBytes && !tail_.empty()) {
    chunks_.emplace_back(std::exchange(tail_, {}));
    tail_.reserve(std::max(bytes, kChunkBytes));
  } else {
    tail_.reserve(std::max(needed, std::min(2 * tail_.capacity(), kChunkBytes)));
  }
}

void Outbox::add(std::string_view head, std::span<const SharedBytes* const> parts) {
  std::size_t size = head.size();
  std::size_t copied = 0;
  for (const SharedBytes* part : parts) {
    size += part->size();
    if (part->size() < kSharedBytesMin) copied += part->size();
  }
  ENSURE(size <= 0xffffffff);
  char prefix[5] = {};
  put_big_endian(static_cast<std::uint32_t>(size), prefix + 1);
  make_space(sizeof prefix + head.size() + std::min(copied, kChunkBytes));
  tail_.append(prefix, sizeof prefix).append(head);
  for (const SharedBytes* part : parts) {
    if (part->size() < kSharedBytesMin) {
      tail_.append(part->view());
      continue;
    }
    if (!tail_.empty()) chunks_.emplace_back(std::exchange(tail_, {}));
    chunks_.emplace_back(*part);
  }
  bytes_ += sizeof prefix + size;
  ++messages_;
  events_ += parts.size();
}

Frames Outbox::take() {
  if (!tail_.empty()) chunks_.emplace_back(std::exchange(tail_, {}));
  events_ = 0;
  return {std::exchange(chunks_, {}), std::exchange(bytes_, 0), std::exchange(messages_, 0)};
}

}  // namespace quorate::watch
