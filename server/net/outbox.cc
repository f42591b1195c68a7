#include "server/net/outbox.h"

#include <utility>

namespace quorate::net {

void Outbox::add(std::string_view bytes) {
  if (bytes.empty()) return;
  size_ += bytes.size();
  if (!last_takes(bytes.size())) {
    const bool is_long = !chunks_.empty();
    chunks_.emplace_back();
    if (is_long) chunks_.back().reserve(kChunkBytes);
  }
  chunks_.back().append(bytes);
}

void Outbox::add_owned(std::string bytes) {
  const bool is_short = bytes.size() < kChunkBytes / 4;
  if (is_short && !chunks_.empty()) return add(bytes);
  if (bytes.empty()) return;
  size_ += bytes.size();
  if (chunks_.empty() || !chunks_.back().empty()) chunks_.emplace_back();
  chunks_.back() = std::move(bytes);
}

// A chunk can be empty only if it is the only chunk.
bool Outbox::last_takes(std::size_t bytes) const {
  if (chunks_.empty()) return false;
  const std::size_t taken = chunks_.back().size();
  return taken == 0 || taken + bytes <= kChunkBytes;
}

std::string_view Outbox::front() const {
  if (is_empty()) return {};
  return std::string_view{chunks_[first_]}.substr(offset_);
}

void Outbox::pop(std::size_t bytes) {
  size_ -= bytes;
  offset_ += bytes;
  if (is_empty()) return clear();
  if (offset_ == chunks_[first_].size()) drop_first();
}

void Outbox::drop_first() {
  std::string{}.swap(chunks_[first_]);
  offset_ = 0;
  ++first_;
  // Erase the sent chunks now and then, or they would pile up in an outbox that never runs empty.
  if (first_ * 2 < chunks_.size()) return;
  chunks_.erase(chunks_.begin(), chunks_.begin() + static_cast<std::ptrdiff_t>(first_));
  first_ = 0;
}

void Outbox::clear() {
  const bool is_kept = chunks_.size() == 1 && chunks_.front().capacity() <= kKeptBytes;
  is_kept ? chunks_.front().clear() : std::vector<std::string>{}.swap(chunks_);
  first_ = offset_ = size_ = 0;
}

}  // namespace quorate::net
