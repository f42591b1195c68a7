#include "common/text/appender.h"

#include <algorithm>

namespace quorate {

// Also adds spare bytes for later appends, but never reallocates only for those.
void Appender::grow(std::size_t bytes) {
  constexpr std::size_t kAheadBytes = 256;
  const std::size_t used = size();
  const std::size_t wanted = used + bytes + kAheadBytes;
  out_.resize(used + bytes <= out_.capacity() ? std::min(wanted, out_.capacity()) : wanted);
  at_ = out_.data() + used;
  end_ = out_.data() + out_.size();
}

}  // namespace quorate
