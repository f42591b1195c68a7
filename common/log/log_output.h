// One place that takes log lines: a file, standard error, the system's journal.
#pragma once

#include <string_view>

#include "common/log/log.h"

namespace quorate {

class LogOutput {
 public:
  virtual ~LogOutput() = default;

  // Takes one line, which ends with a newline. This can take as long as the place makes it wait:
  // LogQueue calls it from a thread of its own. False: the line is lost.
  virtual bool write(LogLevel level, std::string_view line) = 0;
};

}  // namespace quorate
