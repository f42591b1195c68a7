// A key that this process holds with a lease: a place in a lock's queue, or a registration.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

#include "ctl/shell/io/boot_clock.h"
#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// Thread: the client's loop.
class Claim {
 public:
  virtual ~Claim() = default;

  [[nodiscard]] virtual std::chrono::nanoseconds ttl() const = 0;
  // The earliest time at which the claim can pass to another holder.
  [[nodiscard]] virtual BootTime expiry() const = 0;
  // True if the server has said that the claim is lost.
  [[nodiscard]] virtual bool is_gone() const = 0;
  [[nodiscard]] virtual std::string failure_text() const = 0;

  // Keeps the claim until `done` returns true. Also calls `done` when the expiry passes.
  virtual void run_until(const std::function<bool()>& done) = 0;
  // Gives the key up. Tells whether it was still there, which a lost response leaves unknown.
  enum class Found : std::uint8_t { yes, no, unknown };
  virtual Outcome<Found> leave(Deadline deadline) = 0;
};

}  // namespace quorate::ctl::v3
