#include "server/replica/read/read_pins.h"

#include "common/ensure.h"

namespace quorate::replica {

ReadPin::~ReadPin() {
  if (readers_) readers_->release(epoch_);
}

bool ReadPin::is_void() const {
  return readers_ && epoch_ < readers_->valid_from;
}

ReadPin ReadPins::take() {
  ++readers_->by_epoch[readers_->epoch];
  return {readers_, readers_->epoch};
}

bool ReadPins::is_clear_before(std::uint64_t epoch) const {
  const auto& readers = readers_->by_epoch;
  return readers.empty() || readers.begin()->first >= epoch;
}

void Readers::release(std::uint64_t of) {
  const auto found = by_epoch.find(of);
  ENSURE(found != by_epoch.end());
  if (--found->second > 0) return;
  const bool was_oldest = found == by_epoch.begin();
  by_epoch.erase(found);
  if (was_oldest && cleared) cleared();
}

}  // namespace quorate::replica
