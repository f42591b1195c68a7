// Log lines on their way to one output. A thread of the queue's own waits for the output, so that
// nobody else has to: for a pipe that nobody reads, a disk that hangs, a journal that is busy.
//
// The queue holds a megabyte. Lines that come when it is full are dropped, and so are lines that
// the output refuses, as a full disk does. Once there is room, one more line says how many.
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
  // The line that says that lines were dropped before it.
  using Note = std::function<std::string(std::uint64_t dropped)>;

  LogQueue(std::unique_ptr<LogOutput> output, Note note);
  // Writes what is left. An output that takes nothing is given up after two seconds: its thread
  // then ends with the process.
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
