#include "server/v3/rpc/reply.h"

#include <google/protobuf/message_lite.h>

#include "common/ensure.h"

namespace quorate::v3 {

Reply::Reply(const google::protobuf::MessageLite& message) : Reply{} {
  // Fails only above 2 GiB.
  ENSURE(message.AppendToString(&chunks_.front()));
}

void Reply::begin_chunk() {
  chunks_.emplace_back();
  chunks_.back().reserve(kChunkBytes + kChunkBytes / 8);
}

std::size_t Reply::size() const {
  std::size_t size = 0;
  for (const auto& chunk : chunks_) size += chunk.size();
  return size - kPrefixBytes;
}

std::vector<std::string> Reply::take_framed() {
  const std::size_t bytes = size();
  ENSURE(bytes <= 0xffffffffu);
  std::string& first = chunks_.front();
  for (std::size_t i = 0; i < 4; ++i) first[1 + i] = static_cast<char>(bytes >> (24 - 8 * i));
  return std::move(chunks_);
}

std::string Reply::take_message() {
  const std::size_t bytes = size();
  std::string message = std::move(chunks_.front());
  message.erase(0, kPrefixBytes);
  message.reserve(bytes);
  for (std::size_t i = 1; i < chunks_.size(); ++i) message += std::string{std::move(chunks_[i])};
  chunks_.clear();
  return message;
}

}  // namespace quorate::v3
