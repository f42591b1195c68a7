#include "server/v3/services/renewal_window.h"

#include <algorithm>
#include <utility>

namespace quorate::v3 {

std::optional<RenewalWindow::Renewal> RenewalWindow::next_renewal() {
  for (std::size_t i = 0; i < std::min(slots_.size(), kSize); ++i) {
    Slot& slot = slots_[i];
    if (slot.ttl && slot.ttl->has_error()) break;  // the stream ends with this error
    if (!std::exchange(slot.has_begun, true)) return Renewal{responded_ + i, slot.id};
  }
  return {};
}

void RenewalWindow::finished(std::uint64_t number, Result<std::int64_t> ttl, Clock::Steady now) {
  Slot& slot = slots_.at(number - responded_);
  slot.ttl = std::move(ttl);
  slot.finished_at = now;
}

std::optional<RenewalWindow::Response> RenewalWindow::next_response(Clock::Steady now) {
  if (slots_.empty()) return {};
  Slot& first = slots_.front();
  if (!first.ttl) return {};
  if (first.ttl->has_value() && now - first.finished_at > kHeldMax) {
    // The later responses would get too old while the first is renewed, so repeat them all.
    for (std::size_t i = 0; i < std::min(slots_.size(), kSize); ++i) {
      Slot& slot = slots_[i];
      if (slot.ttl && slot.ttl->has_value()) slot = {.id = slot.id};
    }
    return {};
  }
  Response response{first.id, *std::move(first.ttl)};
  slots_.pop_front();
  ++responded_;
  return response;
}

}  // namespace quorate::v3
