// Delivers lines of standard input while an event loop does other work.
#pragma once

#include <memory>
#include <optional>

#include "common/sys/event_loop.h"
#include "ctl/shell/io/terminal.h"

namespace quorate::ctl {

class InputLines {
 public:
  // Calls `take` from the loop with each line, and with nullopt at the end of the input. Reads in a
  // thread of its own, because standard input may be a file, for which the loop cannot wait.
  InputLines(EventLoop& loop, Callback<void(const std::optional<InputLine>&)> take);
  ~InputLines();

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the thread and with the lines posted to the loop
};

}  // namespace quorate::ctl
