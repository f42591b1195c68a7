// A connection to whichever of several addresses answers first (RFC 8305, "Happy Eyeballs").
#pragma once

#include <memory>

#include "common/callback.h"
#include "common/dial/name_lookup.h"
#include "common/result.h"
#include "common/sys/event_loop.h"

namespace quorate::dial {

// The order in which to try them: that of the system, but the families take turns, so that a broken
// IPv6 network costs one attempt only (RFC 8305 §4).
[[nodiscard]] Addresses alternate_families(const Addresses& addresses);

// Tries one address after the other. The next one begins when the one before has failed or has said
// nothing for a quarter of a second; all go on until one of them is connected.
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
