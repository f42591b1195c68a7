#include "ctl/transfer/failure_mark.h"

#include <array>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <poll.h>
#include <unistd.h>

#include "ctl/shell/io/interruption.h"
#include "ctl/shell/io/part_file.h"
#include "ctl/transfer/read/text_source.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::array kMarkedSignals{SIGINT, SIGTERM, SIGHUP};
// A reader that has stopped reading, such as a pager, delays a signal by this long.
constexpr int kSignalDelayMilliseconds = 5000;
constexpr int kNoTimeout = -1;

volatile std::sig_atomic_t marked_output = -1;  // global, so that the handler can read it

// Writes nothing to a pipe without a reader, where SIGPIPE would suppress the export's own error.
void write_mark(int output, int timeout_milliseconds) {
  ::pollfd end{output, POLLOUT, 0};
  if (::poll(&end, 1, timeout_milliseconds) != 1 || end.revents != POLLOUT) return;
  [[maybe_unused]] const auto written = ::write(output, kFailureMark.data(), kFailureMark.size());
}

void mark_and_end(int signal) {
  write_mark(marked_output, kSignalDelayMilliseconds);
  std::signal(signal, SIG_DFL);
  std::raise(signal);  // takes effect when the handler returns
}

void set_marked_signals(void (*handler)(int)) {
  for (const int signal : kMarkedSignals) {
    if (!is_ignored(signal)) std::signal(signal, handler);
  }
}

}  // namespace

FailureMark::FailureMark(const std::string& path) {
  if (PartFile::is_standard_output(path)) {
    output_ = Descriptor{::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0)};
  } else if (std::error_code unknown; std::filesystem::is_fifo(path, unknown)) {
    output_ = Descriptor::open(path, O_WRONLY);
  }
  if (!output_.is_open()) return;
  marked_output = output_.get();
  set_marked_signals(mark_and_end);
}

FailureMark::~FailureMark() {
  if (output_.is_open()) set_marked_signals(SIG_DFL);
}

void FailureMark::write() const {
  if (output_.is_open()) write_mark(output_.get(), kNoTimeout);
}

}  // namespace quorate::ctl::transfer
