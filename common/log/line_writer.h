// Writes whole lines to a descriptor: a pipe, a terminal, a file.
#pragma once

#include <string_view>

namespace quorate {

class LineWriter {
 public:
  // Waits until `file` takes the line, which ends with a newline. False if it does not: a full
  // disk, a pipe whose reader is gone. A line that was written in part is ended before the next.
  bool write(int file, std::string_view line);

 private:
  bool is_torn_ = false;  // the last line has no end
};

}  // namespace quorate
