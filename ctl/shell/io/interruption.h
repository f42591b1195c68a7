// Time to tidy up when a command is asked to stop: by Ctrl-C, by kill, by the end of its terminal.
#pragma once

#include <array>
#include <csignal>

namespace quorate::ctl {

// Ends this process by `signal`, as if it had never been taken over: a shell and `timeout` see what
// ended it.
[[noreturn]] void end_by(int signal);

// For commands without an event loop; the others have StopSignals. Takes the signals over as long
// as it lives, but those that this process was started to ignore. One object at a time.
class Interruption {
 public:
  Interruption();
  ~Interruption();
  Interruption(const Interruption&) = delete;
  Interruption& operator=(const Interruption&) = delete;

  [[nodiscard]] int signal() const;  // that has come; 0 = none

 private:
  static constexpr std::array kSignals{SIGINT, SIGTERM, SIGHUP};
  std::array<struct sigaction, kSignals.size()> before_{};
};

}  // namespace quorate::ctl
