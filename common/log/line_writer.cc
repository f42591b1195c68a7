#include "common/log/line_writer.h"

#include <cerrno>
#include <poll.h>
#include <unistd.h>

namespace quorate {
namespace {

// Standard error is shared with other programs, any of which may have made it non-blocking.
bool wait_until_writable(int file) {
  pollfd space{file, POLLOUT, 0};
  const int ready = ::poll(&space, 1, -1);
  return ready > 0 || errno == EINTR;
}

// How much of `text` was written.
std::size_t write_some(int file, std::string_view text) {
  std::size_t done = 0;
  while (done < text.size()) {
    const ssize_t written = ::write(file, text.data() + done, text.size() - done);
    if (written > 0) {
      done += static_cast<std::size_t>(written);
    } else if (written == 0 ||
               (errno != EINTR && !(errno == EAGAIN && wait_until_writable(file)))) {
      break;
    }
  }
  return done;
}

}  // namespace

bool LineWriter::write(int file, std::string_view line) {
  if (is_torn_ && write_some(file, "\n") == 0) return false;
  const std::size_t written = write_some(file, line);
  is_torn_ = written > 0 && written < line.size();
  return written == line.size();
}

}  // namespace quorate
