// nghttp2 ends the whole connection at one header field of more than 64 KB, and with it all other
// calls and watches on that connection. Most clients obey the announced limit; Google's gRPC
// library for C++ and Python does not. FieldCutter reads frames before nghttp2 does and cuts such
// fields. A cut field still exceeds the limit for a request's head, so only that request fails.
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

  // Passes the input on to `nghttp2`, nearly always unchanged. False if a header block is too long
  // or is interrupted by another frame; the connection must end then.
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
