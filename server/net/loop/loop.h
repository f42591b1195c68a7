// Runs an EventLoop in turns. Work that arrives together is handled together: one turn runs
// everything that is ready, then the turn's end hooks (propose a batch, send what was written).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "common/executor.h"

namespace boost::asio {
class io_context;
}

namespace quorate {
class EventLoop;
}

namespace quorate::net {

// Thread: the thread that calls run(); post() and stop() may be called from any.
class Loop final : public Executor {
 public:
  Loop();
  ~Loop() override;

  void post(Callback<void()> work) override;

  // Called in the order added at the end of every turn. A hook that makes more work ready (by
  // posting) is served by the next turn. A hook that is added by a hook runs in the same turn.
  void at_turn_end(std::function<void()> hook);

  // Runs `work` once the present event is handled, before the next one. Called by a hook, it runs
  // after the last hook. Only on the loop's thread.
  void after_event(Callback<void()> work);

  // The number of events so far: ready sockets, timers, posted work. Only on the loop's thread.
  [[nodiscard]] std::uint64_t events() const;

  // Calls `tick` every `period` until the loop stops. If the loop is late, `tick` is called once
  // with the number of periods that have passed, so that nothing runs in bursts.
  void every(std::chrono::milliseconds period, std::function<void(std::uint64_t periods)> tick);
  // The same, but `tick` returns the number of periods until its next call.
  void at_pace(std::chrono::milliseconds period,
               std::function<std::uint64_t(std::uint64_t periods)> tick);

  // Drops the posted work that has not run. Requires: the loop is stopped.
  void discard();

  // Runs until stop().
  void run();
  void stop();

  [[nodiscard]] boost::asio::io_context& context();
  // For timers, signals and outgoing connections. Only this class may run it.
  [[nodiscard]] EventLoop& event_loop();
  // A buffer for one read of any connection. Its content is valid until the handler returns.
  [[nodiscard]] std::span<char> scratch();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::net
