// Ends a long answer of which the client takes nothing: as long as it lasts it keeps history from
// being dropped, or a place that others wait for.
#pragma once

#include <chrono>
#include <cstddef>

#include "server/net/loop/timer_wheel.h"
#include "server/v3/rpc/call.h"

namespace quorate::v3 {

class StallTimeout {
 public:
  // The answer waits for the client to take what was sent. Who takes some of it within `most` gets
  // as much time again.
  void begin(Call& call, std::chrono::nanoseconds most) {
    call.timers().arm(
        timer_, most, [this, most, call = CallPtr{&call}, before = call.unsent_bytes()] {
          if (call->unsent_bytes() < before) return begin(*call, most);
          call->end(
              {Code::deadline_exceeded, "the client has taken nothing of the answer for long"});
        });
  }
  void end() { timer_.disarm(); }

 private:
  net::Timer timer_;
};

}  // namespace quorate::v3
