#include "common/text/appender.h"

#include <algorithm>

namespace quorate {

// Takes some more for the next pieces, but never moves the string for their sake.
void Appender::grow(std::size_t bytes) {
  constexpr std::size_t kAheadBytes = 256;
  const std::size_t used = size();
  const std::size_t wanted = used + bytes + kAheadBytes;
  out_.resize(used + bytes <= out_.capacity() ? std::min(wanted, out_.capacity()) : wanted);
  at_ = out_.data() + used;
  end_ = out_.data() + out_.size();
}

}  // namespace quorate
