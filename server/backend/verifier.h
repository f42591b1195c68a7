// Verifies the backend of a running member on a thread of its own (verification.h).
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/executor.h"
#include "common/sys/worker_thread.h"
#include "server/backend/verification.h"

namespace quorate::backend {

// Thread: main.
class Verifier {
 public:
  using Listener = std::function<void(const Verification&)>;
  // `executor` must outlive this verifier. `listener` gets every outcome, before the callers do.
  Verifier(std::string path, Executor& executor, Listener listener)
      : path_{std::move(path)}, executor_{executor}, listener_{std::move(listener)} {}
  ~Verifier() { is_cancelled_ = true; }
  Verifier(const Verifier&) = delete;
  Verifier& operator=(const Verifier&) = delete;

  // The outcome comes from a reading that begins after this call. Callers that wait share one.
  void verify(Callback<void(const Verification&)> done);
  // The same, if only the listener needs the outcome.
  void request();

 private:
  using Callers = std::vector<Callback<void(const Verification&)>>;
  void finish(const Verification& verification);

  std::string path_;
  Executor& executor_;
  Listener listener_;
  Callers waiting_;
  std::optional<Callers> running_;
  bool is_requested_ = false;
  std::atomic<bool> is_cancelled_ = false;
  std::optional<WorkerThread> thread_;  // begins with its first work; last, so that it stops first
};

}  // namespace quorate::backend
