// Writes whole lines to a descriptor: a pipe, a terminal, a file.
#pragma once

#include <string_view>

namespace quorate {

class LineWriter {
 public:
  // Writes the line, which ends with a newline, and waits if necessary. Returns false on failure: a
  // full disk, a pipe without a reader. After a partial write, the next call first writes a
  // newline.
  bool write(int file, std::string_view line);

 private:
  bool is_torn_ = false;  // the last line was written only in part
};

}  // namespace quorate
