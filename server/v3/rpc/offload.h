// Moves a computation of milliseconds from the event loop to another thread.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "common/callback.h"
#include "common/executor.h"
#include "common/result.h"
#include "server/replica/base/errors.h"

namespace quorate::v3 {

// Thread: main. The worker must stop before the loop is destroyed.
class Offload {
 public:
  static constexpr std::size_t kWaitingMax = 1024;  // more fail with "too many requests"

  // Runs each computation inside run(), for programs without threads.
  Offload() = default;
  Offload(Executor& worker, Executor& loop) : worker_{&worker}, loop_{&loop} {}

  [[nodiscard]] bool is_full() const { return *waiting_ >= kWaitingMax; }
  // Runs `work` on the worker, and then `done` on the loop. The worker only moves `done`, so `done`
  // may own objects of the loop.
  void run(Callback<Result<std::string>()> work, Callback<void(Result<std::string>)> done) {
    if (worker_ == nullptr) return done(work());
    if (is_full()) return done(etcd_error::kTooManyRequests());
    ++*waiting_;
    worker_->post([loop = loop_, waiting = waiting_, work = std::move(work),
                   done = std::move(done)]() mutable {
      auto result = work();
      --*waiting;
      loop->post([result = std::move(result), done = std::move(done)]() mutable {
        done(std::move(result));
      });
    });
  }

 private:
  Executor* worker_ = nullptr;
  Executor* loop_ = nullptr;
  // Shared with the computations that wait.
  std::shared_ptr<std::atomic<std::size_t>> waiting_ = std::make_shared<std::atomic<std::size_t>>();
};

}  // namespace quorate::v3
