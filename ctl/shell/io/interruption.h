// Lets a command clean up when Ctrl-C, kill or a closed terminal asks it to stop.
#pragma once

#include <array>
#include <csignal>

namespace quorate::ctl {

// Ends this process with `signal`, as if the signal had never been caught. A shell or `timeout` can
// then see the cause.
[[noreturn]] void end_by(int signal);

[[nodiscard]] bool is_ignored(int signal);

// Catches the signals as long as it lives, except those that the process was started to ignore. For
// commands without an event loop; the others use StopSignals. Only one may exist at a time.
class Interruption {
 public:
  Interruption();
  ~Interruption();
  Interruption(const Interruption&) = delete;
  Interruption& operator=(const Interruption&) = delete;

  [[nodiscard]] int signal() const;  // the signal that was caught; 0 = none

 private:
  static constexpr std::array kSignals{SIGINT, SIGTERM, SIGHUP};
  std::array<struct sigaction, kSignals.size()> before_{};
};

}  // namespace quorate::ctl
