#include "server/v3/rpc/decompressor.h"

#include <algorithm>
#include <utility>

#include "common/pack/gzip_stream.h"
#include "server/v3/rpc/offload.h"

namespace quorate::v3 {

Result<std::string> gunzip(std::string_view file, std::size_t bytes_max) {
  const auto corrupt = [](const std::string& why) {
    return Error{Code::internal, "grpc: failed to decompress the received message: " + why};
  };
  std::string out;
  pack::Gunzip stream{[&out, bytes_max](std::string_view bytes) -> Status {
    if (out.append(bytes).size() <= bytes_max) return {};
    return Error{Code::resource_exhausted,
                 "grpc: received message after decompression larger than max (" +
                     std::to_string(bytes_max + 1) + " vs. " + std::to_string(bytes_max) + ")"};
  }};
  if (const Status added = stream.add(file); !added) {
    return added.error().code == Code::data_loss ? corrupt("gzip: invalid data") : added.error();
  }
  if (!stream.finish()) return corrupt("unexpected EOF");
  return out;
}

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
