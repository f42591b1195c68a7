// Runs a program for a test and collects its output and exit status. The destructor kills the
// program, and so does an alarm after a minute.
#pragma once

#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

namespace quorate {

class ChildProcess {
 public:
  // args[0] is the program's path; both outputs go to one pipe.
  ChildProcess(const std::vector<std::string>& args, const std::vector<std::string>& environment);
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // Reads until the output contains `text`. False if the output ends first.
  bool read_until(std::string_view text);
  // Reads to the end and waits. The exit status, or -1 if a signal ended it.
  int wait();
  [[nodiscard]] const std::string& output() const { return output_; }

 private:
  bool read_some();

  pid_t pid_ = -1;
  int pipe_ = -1;
  std::string output_;
};

}  // namespace quorate
