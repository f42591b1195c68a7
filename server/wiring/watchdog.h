// Logs a thread that stalls, with the system call that it is in. The main thread cannot report its
// own stall, so the watchdog has a thread of its own. It only reports, and never intervenes.
#pragma once

#include <string>
#include <thread>
#include <vector>

#include "common/log/log.h"

namespace quorate {

class Pulse;

class Watchdog {
 public:
  struct Watched {
    std::string name;  // "the main thread"
    // The thread must outlive the watchdog. While it works, it should beat once a second or more.
    const Pulse& pulse;
  };

  Watchdog(const std::vector<Watched>& threads, const Log& log);

 private:
  std::jthread thread_;
};

}  // namespace quorate
