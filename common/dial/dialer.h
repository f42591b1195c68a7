// Connects to the first of several addresses that responds (RFC 8305, "Happy Eyeballs").
#pragma once

#include <memory>

#include "common/callback.h"
#include "common/dial/name_lookup.h"
#include "common/result.h"
#include "common/sys/event_loop.h"

namespace quorate::dial {

// Keeps the system's order of the addresses, but alternates the address families. So a broken IPv6
// network costs only one attempt (RFC 8305 §4).
[[nodiscard]] Addresses alternate_families(const Addresses& addresses);

// Tries the addresses in order. The next attempt starts when the previous one has failed or has
// been pending for 250 ms. All attempts go on until one of them connects.
// Thread: the loop's thread.
class Dialer {
 public:
  // A connected socket that nobody owns yet.
  struct Connected {
    int descriptor = -1;
    int family = 0;  // AF_INET, AF_INET6 or AF_UNIX
  };
  // `done` is called from the loop. The error is that of the address that failed last:
  // "connect: connection refused". Requires: there are addresses.
  Dialer(EventLoop& loop, Addresses addresses, Callback<void(Result<Connected>)> done);
  ~Dialer();  // gives up; nothing is called afterwards
  Dialer(const Dialer&) = delete;
  Dialer& operator=(const Dialer&) = delete;

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the attempts under way
};

}  // namespace quorate::dial
