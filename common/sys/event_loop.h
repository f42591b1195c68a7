// One thread's event loop on Asio: sockets, timers, signals and posted work. Only files that do I/O
// include Asio's headers; they get the io_context from context().
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <vector>

#include "common/callback.h"
#include "common/executor.h"

namespace boost::asio {
class io_context;
}  // namespace boost::asio

namespace quorate {

// Thread: the thread that runs it; post() and stop() may be called from any.
class EventLoop final : public Executor {
 public:
  using Instant = std::chrono::steady_clock::time_point;

  EventLoop();
  ~EventLoop() override;

  void post(Callback<void()> work) override;

  // Runs work until `done` returns true. `done` is checked at the start and after each item of
  // work. Must not be called from work that the loop runs.
  void run_until(const std::function<bool()>& done);
  // As above, but gives up at `deadline`; false when that came first.
  bool run_until(const std::function<bool()>& done, Instant deadline);
  // Runs until stop().
  void run();
  void stop();

  [[nodiscard]] boost::asio::io_context& context();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// Runs work at a later time. Destroying the timer cancels the work. Thread: the loop's thread.
class Timer {
 public:
  explicit Timer(EventLoop& loop);
  ~Timer();
  Timer(Timer&&) noexcept;
  Timer& operator=(Timer&&) noexcept;

  // Replaces what was set before.
  void set(EventLoop::Instant when, Callback<void()> work);
  void set(std::chrono::nanoseconds after, Callback<void()> work);
  void cancel();
  [[nodiscard]] bool is_set() const;

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the wait under way, which outlives a cancel
};

// Handles the given signals on the loop, instead of their default action, while it exists.
class SignalWatch {
 public:
  SignalWatch(EventLoop& loop, const std::vector<int>& signals, Callback<void(int)> on_signal);
  ~SignalWatch();

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the wait under way
};

}  // namespace quorate
