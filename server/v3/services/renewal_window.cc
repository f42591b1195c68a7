#include "server/v3/services/renewal_window.h"

#include <utility>

namespace quorate::v3 {

void RenewalWindow::add(LeaseId id) {
  slots_.size() < kSize ? slots_.push_back({.id = id}) : queued_.push_back(id);
}

std::optional<RenewalWindow::Renewal> RenewalWindow::next_renewal() {
  for (std::size_t i = 0; i < slots_.size(); ++i) {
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
    for (Slot& slot : slots_) {
      if (slot.ttl && slot.ttl->has_value()) slot = {.id = slot.id};
    }
    return {};
  }
  Response response{first.id, *std::move(first.ttl)};
  slots_.pop_front();
  ++responded_;
  if (!queued_.empty()) {
    slots_.push_back({.id = queued_.front()});
    queued_.pop_front();
  }
  return response;
}

}  // namespace quorate::v3
