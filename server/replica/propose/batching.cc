#include "server/replica/propose/batching.h"

#include <algorithm>
#include <utility>

#include "common/ensure.h"

namespace quorate::replica {
namespace {

// This many commands are worth a write of their own, before the end of the turn.
constexpr std::size_t kCommandsPerWrite = 16;
constexpr std::size_t kWritesPerPeriod = 32;

}  // namespace

void Batching::write_ended(std::size_t writers) {
  ENSURE(writes_under_way_ > 0);
  --writes_under_way_;
  writers_ = std::max(writers_, writers);
  if (++writes_ % kWritesPerPeriod == 0) writers_before_ = std::exchange(writers_, 0);
}

std::size_t Batching::half() const {
  return std::max(writers_, writers_before_) / 2;
}

bool Batching::has_many_writers() const {
  return half() >= kCommandsPerWrite;
}

bool Batching::is_full(std::size_t commands) const {
  if (has_many_writers()) return commands >= half();
  return writes_under_way_ == 0 && commands >= kCommandsPerWrite;
}

}  // namespace quorate::replica
