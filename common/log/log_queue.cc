#include "common/log/log_queue.h"

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <pthread.h>
#include <thread>
#include <utility>
#include <vector>

namespace quorate {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kBytesMax = std::size_t{1} << 20;
constexpr auto kTimeout = 2s;       // how long the destructor waits for a blocked output
constexpr auto kNoteInterval = 1s;  // between attempts to report dropped lines

struct Line {
  LogLevel level;
  std::uint64_t dropped_before;
  std::string text;
};

}  // namespace

struct LogQueue::State {
  State(std::unique_ptr<LogOutput> to, Note make_note)
      : output{std::move(to)}, note{std::move(make_note)} {}

  // ---- Shared between the threads
  std::mutex mutex;  // guards the next four members, which both threads use
  std::vector<Line> lines;
  std::uint64_t dropped = 0;  // lines dropped after the last of `lines`
  bool is_stopping = false;
  bool has_ended = false;
  std::condition_variable wake;
  std::condition_variable ended;
  std::atomic<std::size_t> unwritten{0};  // lines, also those that the thread holds
  std::atomic<std::size_t> bytes{0};      // the size of the unwritten lines
  std::atomic<bool> is_given_up{false};

  // ---- Used only by the queue's thread
  const std::unique_ptr<LogOutput> output;
  const Note note;
  std::uint64_t untold = 0;  // dropped lines that no note has reported yet

  void run() {
    std::vector<Line> batch;
    while (take(batch)) {
      for (const Line& line : batch) {
        untold += line.dropped_before;
        if (!tell() || !output->write(line.level, line.text)) ++untold;
        if (is_given_up) return;
        bytes -= line.text.size();
        --unwritten;
      }
      batch.clear();
      tell();
    }
    tell();
    const std::lock_guard lock{mutex};
    has_ended = true;
    ended.notify_one();
  }

  // Takes all waiting lines. `batch` stays empty if only the note is due. Returns false when the
  // queue is stopping and has no lines left.
  bool take(std::vector<Line>& batch) {
    std::unique_lock lock{mutex};
    const auto has_work = [this] { return is_stopping || !lines.empty() || dropped > 0; };
    if (untold > 0) {
      wake.wait_for(lock, kNoteInterval, has_work);
    } else {
      wake.wait(lock, has_work);
    }
    batch.swap(lines);
    if (batch.empty()) untold += std::exchange(dropped, 0);
    return !batch.empty() || !is_stopping;
  }

  // Writes the note about dropped lines, if there are any. Returns false if that write fails.
  bool tell() {
    if (untold > 0 && output->write(LogLevel::warn, note(untold))) untold = 0;
    return untold == 0;
  }
};

LogQueue::LogQueue(std::unique_ptr<LogOutput> output, Note note)
    : state_{std::make_shared<State>(std::move(output), std::move(note))} {
  std::thread thread{[state = state_] { state->run(); }};
  pthread_setname_np(thread.native_handle(), "log");
  thread.detach();  // ~LogQueue waits for it, unless the output blocks it for good
}

LogQueue::~LogQueue() {
  std::unique_lock lock{state_->mutex};
  state_->is_stopping = true;
  state_->wake.notify_one();
  state_->is_given_up =
      !state_->ended.wait_for(lock, kTimeout, [this] { return state_->has_ended; });
}

void LogQueue::push(LogLevel level, std::string line) {
  const std::lock_guard lock{state_->mutex};
  const bool is_full = state_->bytes > 0 && state_->bytes + line.size() > kBytesMax;
  if (is_full && level < LogLevel::panic) {
    ++state_->dropped;
    return;
  }
  state_->bytes += line.size();
  ++state_->unwritten;
  state_->lines.push_back({level, std::exchange(state_->dropped, 0), std::move(line)});
  state_->wake.notify_one();
}

bool LogQueue::is_empty() const noexcept {
  return state_->unwritten == 0;
}

}  // namespace quorate
