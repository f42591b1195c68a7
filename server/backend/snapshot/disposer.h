// Destroys objects on another thread. Destroying a snapshot joins a thread and frees a large file,
// which can take seconds.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include "common/sys/worker_thread.h"

namespace quorate::backend {

// Thread: main. The worker thread starts with the first object.
class Disposer {
 public:
  // Requires: the destructor of the object may run on any thread.
  template <class T>
  void dispose(std::unique_ptr<T> object) {
    if (is_stopped_) return object.reset();
    if (!thread_) thread_.emplace("snapshot-end");
    thread_->post([object = std::move(object)]() mutable { object.reset(); });
  }

  // Waits until all objects are destroyed. Later objects are destroyed at once.
  void stop() {
    is_stopped_ = true;
    thread_.reset();
  }

 private:
  std::optional<WorkerThread> thread_;
  bool is_stopped_ = false;
};

}  // namespace quorate::backend
