// The output of the audit log for one run of the server. It lets a reader find every gap:
//
//   start  put  put  lines_lost  put  stop      a full disk; the queue has counted the lines
//   start  put  put                             a crash, or a disk that stayed full
//   start  put  stop                            this start says "previous_run":"incomplete"
//
// A server that dies cannot mark its gap. So `stop` vouches for the lines before it, and the next
// start reports a file that does not end with `stop`. A run that could write nothing at all leaves
// the older `stop` in place. But each run adds an entry to the Raft log, so the indexes differ.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <sys/types.h>

#include "common/log/log_output.h"

namespace quorate::audit {

// "complete" if the last line of the file ends with `stop_ending`, and otherwise "incomplete".
// "unknown" if the file is empty, or is not a regular file that this user can read.
[[nodiscard]] std::string_view previous_run_in(const std::string& path,
                                               std::string_view stop_ending);

// Thread: the queue's.
class RunOutput final : public LogOutput {
 public:
  static constexpr LogLevel kStopLevel = LogLevel::fatal;  // even a full queue takes such a line

  // `path` is empty for a standard output. `truncation_line` makes the mark of a truncated file.
  RunOutput(std::unique_ptr<LogOutput> output, std::string path, std::string start_line,
            std::function<std::string()> truncation_line);

  // Syncs the file before a line of kStopLevel, so that no power cut can keep only that line.
  bool write(LogLevel level, std::string_view line) override;
  std::size_t write_lines(std::string_view lines) override;
  // Also writes the marks that are due.
  void reopen() override;

 private:
  // No other line may pass a mark, so a failure loses that line.
  bool write_marks();
  void look_for_truncation();
  [[nodiscard]] bool sync() const;

  const std::unique_ptr<LogOutput> output_;
  const std::string path_;
  const std::function<std::string()> truncation_line_;
  std::string marks_;  // whole lines that are not written yet
  ino_t inode_ = 0;
  std::uint64_t size_ = 0;  // of that file, at the last look
};

}  // namespace quorate::audit
