// Ends the output of a failed export with kFailureMark, which no import accepts. The reader of a
// pipe does not see the writer's exit status, and most formats do not show that their end is
// missing.
#pragma once

#include <string>

#include "common/fs/descriptor.h"

namespace quorate::ctl::transfer {

// As long as it lives, it also writes the mark if SIGINT, SIGTERM or SIGHUP ends the process.
// Only one may exist at a time.
class FailureMark {
 public:
  // `path` is the export's target. Only standard output and a named pipe get the mark, because a
  // file appears whole or not at all. Waits until a named pipe has a reader.
  explicit FailureMark(const std::string& path);
  ~FailureMark();
  FailureMark(const FailureMark&) = delete;
  FailureMark& operator=(const FailureMark&) = delete;

  void write() const;

 private:
  Descriptor output_;  // not open for other targets
};

}  // namespace quorate::ctl::transfer
