// Queues log lines for one output. The queue's own thread writes them, so no other thread waits for
// a pipe that nobody reads, a disk that hangs or a journal that is busy.
//
// The queue holds a megabyte. It drops lines when it is full, and when the output refuses them, as
// a full disk does. Once lines can be written again, an extra line reports how many were dropped.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "common/log/log_output.h"

namespace quorate {

// Thread: any thread.
class LogQueue {
 public:
  // Makes the line that reports dropped lines.
  using Note = std::function<std::string(std::uint64_t dropped)>;

  LogQueue(std::unique_ptr<LogOutput> output, Note note);
  // Writes the remaining lines, but waits at most two seconds. A thread that is still blocked then
  // ends with the process.
  ~LogQueue();
  LogQueue(const LogQueue&) = delete;
  LogQueue& operator=(const LogQueue&) = delete;

  // Never waits for the output. Panic and fatal lines are taken even by a full queue.
  void push(LogLevel level, std::string line);

  // True if every line was written or dropped. Safe in a signal handler.
  [[nodiscard]] bool is_empty() const noexcept;

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the thread, which can outlive this
};

}  // namespace quorate
