#include "server/v3/rpc/decompressor.h"

#include <algorithm>
#include <utility>

#include "server/v3/rpc/gunzip.h"
#include "server/v3/rpc/offload.h"

namespace quorate::v3 {

void Decompressor::add(const grpc::Frame& frame) {
  const std::size_t cost = sizeof(Message) + frame.message.size();
  waiting_.push_back({frame.take(), cost, frame.is_compressed});
  waiting_bytes_ += cost;
  if (waiting_.size() == 1) pump();
}

void Decompressor::pump() {
  while (!waiting_.empty()) {
    Message& first = waiting_.front();
    if (first.is_compressed && first.bytes.size() > kInlineBytesMax) return offload_first();
    auto message = first.is_compressed ? gunzip(first.bytes, std::min(bytes_max_, kInlineBytesMax))
                                       : Result<std::string>{std::move(first.bytes)};
    if (!message && message.error().code == Code::resource_exhausted) return offload_first();
    if (!pass_on(std::move(message))) return;
  }
}

void Decompressor::offload_first() {
  const std::weak_ptr alive{alive_};
  offload_.run(
      [alive, bytes = std::move(waiting_.front().bytes), bytes_max = bytes_max_] {
        return alive.expired() ? Result<std::string>{std::string{}} : gunzip(bytes, bytes_max);
      },
      [this, alive](Result<std::string> message) {
        if (!alive.expired() && pass_on(std::move(message))) pump();
      });
}

bool Decompressor::pass_on(Result<std::string> message) {
  waiting_bytes_ -= waiting_.front().cost;
  waiting_.pop_front();
  const std::weak_ptr alive{alive_};
  Consumer{consumer_}(std::move(message));  // a copy, which outlives this object
  return !alive.expired();
}

}  // namespace quorate::v3
