// A request to stop, from the terminal or from another process.
#pragma once

#include <csignal>
#include <optional>
#include <vector>

#include "common/sys/event_loop.h"
#include "ctl/shell/io/interruption.h"

namespace quorate::ctl {

// Catches SIGINT and SIGTERM as long as it lives. Thread: the loop's thread.
class StopSignals {
 public:
  // Whether to catch signals that this process was started to ignore, as a shell's background jobs
  // are. `lock` and `elect` catch them, because scripts end these commands with `kill -INT`.
  enum class Ignored : bool { taken, left };
  explicit StopSignals(EventLoop& loop, Ignored ignored = Ignored::taken) {
    take(loop, SIGINT, ignored, interrupt_);
    take(loop, SIGTERM, ignored, termination_);
  }

  [[nodiscard]] bool has_come() const { return number_ != 0; }
  [[nodiscard]] int number() const { return number_; }  // the last signal; 0 = none

  // Undoes Ignored::taken, so that a child inherits what this process has inherited.
  void ignore_again() const {
    for (const int signal : were_ignored_) std::signal(signal, SIG_IGN);
  }

 private:
  void take(EventLoop& loop, int signal, Ignored ignored, std::optional<SignalWatch>& watch) {
    if (is_ignored(signal)) {
      if (ignored == Ignored::left) return;
      were_ignored_.push_back(signal);
    }
    watch.emplace(loop, std::initializer_list<int>{signal},
                  [this](int number) { number_ = number; });
  }

  int number_ = 0;
  std::vector<int> were_ignored_;
  std::optional<SignalWatch> interrupt_;
  std::optional<SignalWatch> termination_;
};

}  // namespace quorate::ctl
