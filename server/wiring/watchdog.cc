#include "server/wiring/watchdog.h"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <pthread.h>
#include <utility>

#include "common/sys/pulse.h"
#include "common/sys/thread_call.h"

namespace quorate {
namespace {

// The pauses between two looks. The short one applies while a thread makes no progress.
constexpr std::chrono::seconds kCalmLookPause{2};
constexpr std::chrono::seconds kAlertLookPause{1};
// If a look is later than this, the whole process was suspended or had no CPU. That pause is not
// held against any thread.
constexpr std::chrono::milliseconds kLookDelayMax{500};
// More than one pause, so a thread always gets another chance after a short suspension.
constexpr std::chrono::seconds kThreadStallMin{3};
// The reports of one stall follow at doubling intervals, up to this one.
constexpr std::chrono::seconds kStallReportPauseMax{60};

class StallTracker {
 public:
  StallTracker(Watchdog::Watched watched, Log log)
      : watched_{std::move(watched)}, log_{std::move(log)} {}

  // `elapsed`: the time since the last look in which the thread could have run. Returns true if
  // the thread is still in the same step.
  bool look(std::chrono::seconds elapsed) {
    const auto before = std::exchange(step_, watched_.pulse.step());
    if (!step_ || step_ != before) {
      end_stall();
      return false;
    }
    stalled_ += elapsed;
    if (stalled_ >= next_report_) report();
    return true;
  }

 private:
  void report() {
    next_report_ = stalled_ + std::min(stalled_, kStallReportPauseMax);
    const ThreadCall call = call_of_thread(watched_.pulse.thread());
    log_.warn(watched_.name + " has stalled", {{"duration", std::chrono::nanoseconds{stalled_}},
                                               {"call", call.name},
                                               {"file", call.file},
                                               {"kernel-function", call.kernel_function}});
  }

  void end_stall() {
    if (stalled_ >= kThreadStallMin) {
      log_.info(watched_.name + " has resumed", {{"duration", std::chrono::nanoseconds{stalled_}}});
    }
    stalled_ = {};
    next_report_ = kThreadStallMin;
  }

  Watchdog::Watched watched_;
  Log log_;
  std::optional<std::uint64_t> step_;  // at the last look
  std::chrono::seconds stalled_{};
  std::chrono::seconds next_report_ = kThreadStallMin;
};

void watch_for_stalls(const std::stop_token& stop, std::vector<StallTracker> trackers) {
  std::mutex mutex;  // only for the wait
  std::unique_lock lock{mutex};
  std::condition_variable_any wake;
  for (std::chrono::seconds pause = kCalmLookPause;;) {
    const auto due = std::chrono::steady_clock::now() + pause;
    if (wake.wait_until(lock, stop, due, [&] { return stop.stop_requested(); })) return;
    const bool is_late = std::chrono::steady_clock::now() > due + kLookDelayMax;
    const std::chrono::seconds elapsed = is_late ? std::chrono::seconds{0} : pause;
    pause = kCalmLookPause;
    for (StallTracker& tracker : trackers) {
      if (tracker.look(elapsed)) pause = kAlertLookPause;
    }
  }
}

}  // namespace

Watchdog::Watchdog(const std::vector<Watched>& threads, const Log& log) {
  std::vector<StallTracker> trackers;
  trackers.reserve(threads.size());
  for (const Watched& each : threads) trackers.emplace_back(each, log);
  thread_ = std::jthread{watch_for_stalls, std::move(trackers)};
  pthread_setname_np(thread_.native_handle(), "watchdog");
}

}  // namespace quorate
