// Decompresses the messages of one gRPC call, and passes them on in their order. Large messages are
// decompressed on another thread; the messages behind them wait.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "common/grpc/frame.h"
#include "common/result.h"

namespace quorate::v3 {

class Offload;

// Decompresses a whole gzip file (RFC 1952). Errors have the texts and codes of Go's gRPC:
// ResourceExhausted if the result exceeds `bytes_max`, Internal if the file is corrupt or
// truncated.
[[nodiscard]] Result<std::string> gunzip(std::string_view file, std::size_t bytes_max);

// Thread: main.
class Decompressor {
 public:
  // A message that is larger than this, before or after decompression, leaves the loop.
  static constexpr std::size_t kInlineBytesMax = 64 * 1024;

  // Gets each message, or the error in its place. The call may destroy the decompressor.
  using Consumer = std::function<void(Result<std::string>)>;

  Decompressor(Offload& offload, std::size_t message_bytes_max, Consumer consumer)
      : offload_{offload}, bytes_max_{message_bytes_max}, consumer_{std::move(consumer)} {}

  void add(const grpc::Frame& frame);
  // True if the consumer has got all messages.
  [[nodiscard]] bool is_idle() const { return waiting_.empty(); }
  [[nodiscard]] std::size_t waiting_bytes() const { return waiting_bytes_; }

 private:
  struct Message {
    std::string bytes;
    std::size_t cost;  // its part of waiting_bytes_
    bool is_compressed;
  };

  void pump();
  void offload_first();
  // False if the consumer has destroyed the decompressor.
  bool pass_on(Result<std::string> message);

  Offload& offload_;
  std::size_t bytes_max_;
  Consumer consumer_;
  std::deque<Message> waiting_;
  std::size_t waiting_bytes_ = 0;
  std::shared_ptr<const bool> alive_ = std::make_shared<bool>(true);  // posted work holds it weakly
};

}  // namespace quorate::v3
