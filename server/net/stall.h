// Tells whether a transfer is stalled. Its session looks once in each kMoment. The looks are
// counted, not the time, so the delay of a connection thread is not a client's stall.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>

#include "server/net/holder.h"
#include "server/net/loop/timer_wheel.h"

namespace quorate::net {

class Stall {
 public:
  void moved() { looks_ = 0; }
  void look(bool awaits_client) { looks_ = awaits_client ? std::min(looks_ + 1, kLooks) : 0; }
  [[nodiscard]] bool is_stalled() const { return looks_ == kLooks; }

 private:
  static constexpr int kLooks = kStallTime / kMoment;
  int looks_ = 0;
};

// The two directions of a connection. Its uploads count as one, because a client may send them in
// any order.
class Stalls {
 public:
  explicit Stalls(Holder& holder) : holder_{holder} {}

  [[nodiscard]] bool needs_look() const {
    return !next_look.is_armed() && holder_.bytes(Use::output) + holder_.bytes(Use::uploading) > 0;
  }
  void look(bool awaits_body, bool is_socket_full) {
    input.look(awaits_body && holder_.bytes(Use::uploading) > 0);
    output.look(holder_.bytes(Use::output) > 0);
    // A full socket takes more only after much has left it.
    const std::size_t before = std::exchange(socket_bytes_, holder_.bytes(Use::socket));
    if (is_socket_full && socket_bytes_ < before) output.moved();
  }
  // Tells the account.
  void report(std::size_t stalled_output) {
    input_charge_.set(holder_, input.is_stalled() ? holder_.bytes(Use::uploading) : 0);
    output_charge_.set(holder_, stalled_output);
  }
  void stop() {
    next_look.disarm();
    input.moved();
    report(0);
  }

  Stall input;
  Stall output;
  Timer next_look;

 private:
  Holder& holder_;
  std::size_t socket_bytes_ = 0;
  Charge input_charge_{Use::stalled_input};
  Charge output_charge_{Use::stalled_output};
};

}  // namespace quorate::net
