#include "server/net/threads/message_batch.h"

#include <limits>
#include <utility>

#include "common/ensure.h"

namespace quorate::net {

void MessageBatch::add_text(std::string_view text) {
  ENSURE(text.size() <= std::numeric_limits<std::uint32_t>::max());
  sizes_.push_back(static_cast<std::uint32_t>(text.size()));
  text_ += text;
  bytes_ += text.size();
  ++messages_.back().texts;
}

void MessageBatch::add_chunk(std::string chunk, Holder& holder) {
  const std::size_t size = chunk.size();
  bytes_ += size;
  chunks_.emplace_back(std::move(chunk), Use::output).second.set(holder, size);
}

const MessageBatch::Message* MessageBatch::next() {
  return message_ == messages_.size() ? nullptr : &messages_[message_++];
}

std::string_view MessageBatch::next_text() {
  const std::size_t size = sizes_[size_++];
  return std::string_view{text_}.substr(std::exchange(at_, at_ + size), size);
}

std::string MessageBatch::next_chunk() {
  auto& [chunk, charge] = chunks_[chunk_++];
  charge.clear();
  return std::move(chunk);
}

}  // namespace quorate::net
