#include "common/grpc/frame.h"

#include <algorithm>
#include <cstring>
#include <limits>

#include "common/byte_order.h"
#include "common/ensure.h"

namespace quorate::grpc {
namespace {

// A length field alone reserves at most this much. Beyond that, memory grows as bytes arrive.
constexpr std::size_t kReserveBytesMax = std::size_t{16} * 1024;
// A message up to this size is reserved whole once it outgrows that, instead of in steps.
constexpr std::size_t kWholeBytesMax = 4 * kReserveBytesMax;

std::string quoted(std::string_view text) {
  return '"' + std::string{text} + '"';
}

}  // namespace

void append_frame(std::string& out, std::string_view message) {
  ENSURE(message.size() <= std::numeric_limits<std::uint32_t>::max());
  char prefix[kFramePrefixBytes] = {};
  put_big_endian(static_cast<std::uint32_t>(message.size()), prefix + 1);
  out.append(prefix, kFramePrefixBytes);
  out.append(message);
}

Status FrameSplitter::feed(std::string_view bytes, const Take& take) {
  while (!is_broken_) {
    if (prefix_bytes_ < kFramePrefixBytes) {
      if (bytes.empty()) return {};
      bytes = fill_prefix(bytes);
      if (prefix_bytes_ < kFramePrefixBytes) return {};
      if (Status ok = read_prefix(); !ok) {
        is_broken_ = true;
        return ok;
      }
    }
    if (bytes.size() + message_.size() < message_bytes_) {
      const bool is_outgrown = message_.size() + bytes.size() > kReserveBytesMax;
      message_.reserve(std::min(message_bytes_, is_outgrown ? kWholeBytesMax : kReserveBytesMax));
      message_.append(bytes);
      return {};
    }
    bytes = fill_message(bytes, take);
  }
  return Error{Code::internal, "the stream is broken"};
}

std::string_view FrameSplitter::fill_prefix(std::string_view bytes) {
  const std::size_t size = std::min(kFramePrefixBytes - prefix_bytes_, bytes.size());
  std::memcpy(prefix_ + prefix_bytes_, bytes.data(), size);
  prefix_bytes_ += size;
  return bytes.substr(size);
}

Status FrameSplitter::read_prefix() {
  message_bytes_ = get_big_endian<std::uint32_t>(reinterpret_cast<const char*>(&prefix_[1]));
  if (message_bytes_ > message_bytes_max_) {
    return Error{Code::resource_exhausted, "grpc: received message larger than max (" +
                                               std::to_string(message_bytes_) + " vs. " +
                                               std::to_string(message_bytes_max_) + ")"};
  }
  if (prefix_[0] > 1) {
    return Error{Code::internal,
                 "grpc: received unexpected payload format " + std::to_string(prefix_[0])};
  }
  return {};
}

// Requires: the rest of the message is in `bytes`. A message that came in one chunk is not copied.
std::string_view FrameSplitter::fill_message(std::string_view bytes, const Take& take) {
  const std::size_t rest = message_bytes_ - message_.size();
  Frame frame{.message = bytes.substr(0, rest), .is_compressed = prefix_[0] == 1};
  if (!message_.empty()) {
    message_.append(frame.message);
    frame.message = message_;
    frame.joined = &message_;
  }
  take(frame);
  restart();
  return bytes.substr(rest);
}

void FrameSplitter::restart() {
  prefix_bytes_ = 0;
  message_bytes_ = 0;
  std::string{}.swap(message_);  // an assignment would keep the memory
}

Status FrameSplitter::finish() const {
  if (prefix_bytes_ == 0) return {};
  return Error{Code::internal, "unexpected EOF"};
}

Status check_compression(std::string_view encoding, bool is_installed, Receiver receiver) {
  if (encoding.empty() || encoding == "identity") {
    return Error{Code::internal, "grpc: compressed flag set with identity or empty encoding"};
  }
  if (is_installed) return {};
  return Error{receiver == Receiver::server ? Code::unimplemented : Code::internal,
               "grpc: Decompressor is not installed for grpc-encoding " + quoted(encoding)};
}

}  // namespace quorate::grpc
