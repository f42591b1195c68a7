// Reads the sizes of values for compaction by size, on a thread and a connection of its own.
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <utility>

#include "common/sys/worker_thread.h"
#include "server/backend/read/value_sizes.h"
#include "server/net/loop/loop.h"
#include "server/replica/space/size_port.h"

namespace quorate {

// Thread: main.
class SizeReader final : public replica::SizePort {
 public:
  SizeReader(net::Loop& loop, std::string backend_path)
      : loop_{loop}, backend_path_{std::move(backend_path)} {}

  void measure(Measure work, Measured done) override {
    if (is_closed_) return;
    if (!worker_) worker_.emplace("history-size");
    worker_->post([this, work = std::move(work), done = std::move(done)]() mutable {
      auto history = work([this](std::span<const RowNumber> rows) {
        return backend::read_value_sizes(backend_path_, rows, is_closed_);
      });
      loop_.post([history = std::move(history), done = std::move(done)]() mutable {
        done(std::move(history));
      });
    });
  }
  // Ends the thread. Call before the storage closes. Requires: the loop is stopped.
  void close() {
    is_closed_ = true;
    worker_.reset();
  }

 private:
  net::Loop& loop_;
  const std::string backend_path_;
  std::atomic<bool> is_closed_{false};
  std::optional<WorkerThread> worker_;  // from its first work on
};

}  // namespace quorate
