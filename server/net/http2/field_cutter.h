// nghttp2 ends a whole connection at one header field of more than 64 KB, and with it the calls and
// watches of others. Most clients keep to the limit that they are told; Google's gRPC library for
// C++ and Python does not. This reads frames before nghttp2 does and cuts such fields. What is left
// is still more than a request's head may have, so that one request fails and no other.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/function_ref.h"

namespace quorate::net {

class FieldCutter {
 public:
  // Longer names and values are cut to this length.
  static constexpr std::size_t kTextBytesMax = 64 * 1024;

  using Reader = FunctionRef<void(std::string_view)>;

  // Hands on what nghttp2 is to read now: nearly always `bytes` as they are. False when a header
  // block is too long or is interrupted by another frame; the connection cannot go on then.
  [[nodiscard]] bool put(std::string_view bytes, Reader nghttp2);

  // True while a header block of several frames is arriving.
  [[nodiscard]] bool is_gathering() const { return !block_head_.empty(); }

 private:
  static constexpr std::size_t kPrefaceBytes = 24;

  [[nodiscard]] bool begin_frame_of_block();
  void end_block(Reader nghttp2);

  std::size_t left_ = kPrefaceBytes;  // of the frame that is arriving
  std::string head_;                  // of the next frame, as far as it has arrived
  std::string block_head_;            // of the first frame of the block that is gathered
  std::string block_;                 // its fields so far
  bool is_last_ = false;              // the frame that is arriving ends the block
};

}  // namespace quorate::net
