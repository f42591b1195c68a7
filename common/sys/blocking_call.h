// Runs a call that blocks and cannot be interrupted, such as a DNS lookup, outside the event loop.
// The call gets its own detached thread, which runs on if the caller stops waiting. Short calls may
// share a worker instead.
#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "common/callback.h"
#include "common/executor.h"
#include "common/result.h"

namespace quorate {

// Runs `work` in a new thread that takes no signals and that nobody joins. Fails when the system
// allows no more threads.
Status start_detached(Callback<void()> work);

// Thread: the loop's thread.
template <class T>
class BlockingCall {
 public:
  // `work` may outlive this object and the loop, so it must own everything that it uses. `done` is
  // called from the loop.
  BlockingCall(Executor& loop, Callback<Result<T>()> work, Callback<void(Result<T>)> done)
      : state_{std::make_shared<State>()} {
    state_->loop = &loop;
    state_->done = std::move(done);
    const Status started = start_detached(
        [state = state_, work = std::move(work)]() mutable { respond(state, work()); });
    if (!started) respond(state_, started.error());
  }
  // Runs `work` on `worker`, after the work that is already queued there.
  BlockingCall(Executor& loop, Executor& worker, Callback<Result<T>()> work,
               Callback<void(Result<T>)> done)
      : state_{std::make_shared<State>()} {
    state_->loop = &loop;
    state_->done = std::move(done);
    worker.post([state = state_, work = std::move(work)]() mutable { respond(state, work()); });
  }
  // `done` is not called afterwards.
  ~BlockingCall() {
    state_->done = nullptr;
    const std::lock_guard lock{state_->guard};
    state_->loop = nullptr;
  }
  BlockingCall(const BlockingCall&) = delete;
  BlockingCall& operator=(const BlockingCall&) = delete;

 private:
  struct State {
    std::mutex guard;  // guards `loop`: the work may finish while the loop is being destroyed
    Executor* loop = nullptr;        // null once nobody waits
    Callback<void(Result<T>)> done;  // only touched on the loop
  };

  static void respond(const std::shared_ptr<State>& state, Result<T> result) {
    const std::lock_guard lock{state->guard};
    if (state->loop == nullptr) return;
    state->loop->post([state, result = std::move(result)]() mutable {
      if (Callback<void(Result<T>)> done = std::exchange(state->done, nullptr)) {
        done(std::move(result));
      }
    });
  }

  std::shared_ptr<State> state_;  // shared with the thread and with the posted result
};

}  // namespace quorate
