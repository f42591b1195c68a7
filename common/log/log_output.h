// One destination for log lines: a file, standard error, the system's journal.
#pragma once

#include <string_view>

#include "common/log/log.h"

namespace quorate {

class LogOutput {
 public:
  virtual ~LogOutput() = default;

  // Writes one line, which ends with a newline. It may block for any time, so LogQueue calls it on
  // a separate thread. Returns false if the line is lost.
  virtual bool write(LogLevel level, std::string_view line) = 0;
};

}  // namespace quorate
