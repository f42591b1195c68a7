// The envelope of a gRPC message, pure: bytes in, messages out.
//
//   +------+---------------+-----------------+
//   | flag | length, 32 bit| message         |   flag: 0 = as it is, 1 = compressed
//   | 1 B  | big-endian    | `length` bytes  |
//   +------+---------------+-----------------+
//
// https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "common/result.h"

namespace quorate::grpc {

inline constexpr std::size_t kFramePrefixBytes = 5;

// Appends `message` with its prefix. Requires: message is smaller than 4 GiB.
void append_frame(std::string& out, std::string_view message);

// Valid during the call that it is passed to.
struct Frame {
  std::string_view message;
  bool is_compressed = false;
  std::string* joined = nullptr;  // owns the message if it arrived in several chunks

  // Returns the message as a string that the caller owns. Call at most once.
  [[nodiscard]] std::string take() const {
    return joined != nullptr ? std::move(*joined) : std::string{message};
  }
};

// Splits a stream of bytes into messages, wherever its chunks end. Memory grows as bytes arrive; a
// length field alone cannot cause a large allocation.
class FrameSplitter {
 public:
  explicit FrameSplitter(std::size_t message_bytes_max) : message_bytes_max_{message_bytes_max} {}

  using Take = std::function<void(const Frame&)>;
  // Calls `take` for every complete message, in order. Errors have the texts and codes of Go's
  // gRPC, because users see them: a message above the limit is ResourceExhausted, and a flag other
  // than 0 or 1 is Internal. After an error, no more input is accepted.
  Status feed(std::string_view bytes, const Take& take);

  // Call at the end of the stream. Fails (Internal, "unexpected EOF") if a message is incomplete.
  [[nodiscard]] Status finish() const;

  [[nodiscard]] std::size_t buffered_bytes() const { return prefix_bytes_ + message_.size(); }

 private:
  Status read_prefix();
  std::string_view fill_prefix(std::string_view bytes);
  std::string_view fill_message(std::string_view bytes, const Take& take);
  void restart();

  std::size_t message_bytes_max_;
  unsigned char prefix_[kFramePrefixBytes] = {};
  std::size_t prefix_bytes_ = 0;   // how much of the prefix is there
  std::size_t message_bytes_ = 0;  // known once the prefix is whole
  std::string message_;            // the part of the message that came in earlier chunks
  bool is_broken_ = false;
};

// Checks a message that is marked as compressed, with the errors of Go's gRPC. `encoding` is the
// sender's grpc-encoding header ("" = none). `is_installed` is true if we can decompress it.
enum class Receiver : std::uint8_t { client, server };
[[nodiscard]] Status check_compression(std::string_view encoding, bool is_installed,
                                       Receiver receiver);

}  // namespace quorate::grpc
