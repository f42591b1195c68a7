// A request to stop, from the terminal or from another process.
#pragma once

#include <csignal>
#include <optional>

#include "common/sys/event_loop.h"

namespace quorate::ctl {

// Takes over SIGINT and SIGTERM for as long as it lives. Thread: the loop's thread.
class StopSignals {
 public:
  // What becomes of signals that this process was started to ignore, as a shell starts jobs in the
  // background: lock and elect take them, because `kill -INT` is how scripts end etcdctl's.
  enum class Ignored : bool { taken, left };
  explicit StopSignals(EventLoop& loop, Ignored ignored = Ignored::taken) {
    take(loop, SIGINT, ignored, interrupt_);
    take(loop, SIGTERM, ignored, termination_);
  }

  [[nodiscard]] bool has_come() const { return number_ != 0; }
  [[nodiscard]] int number() const { return number_; }  // of the last one; 0 = none

 private:
  void take(EventLoop& loop, int signal, Ignored ignored, std::optional<SignalWatch>& watch) {
    struct sigaction now {};
    ::sigaction(signal, nullptr, &now);
    if (ignored == Ignored::left && now.sa_handler == SIG_IGN) return;
    watch.emplace(loop, std::initializer_list<int>{signal},
                  [this](int number) { number_ = number; });
  }

  int number_ = 0;
  std::optional<SignalWatch> interrupt_;
  std::optional<SignalWatch> termination_;
};

}  // namespace quorate::ctl
