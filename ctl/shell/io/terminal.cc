#include "ctl/shell/io/terminal.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <ostream>
#include <poll.h>
#include <span>
#include <string_view>
#include <sys/socket.h>
#include <termios.h>
#include <unistd.h>

#include "common/fs/descriptor.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"

namespace quorate::ctl {
namespace {

// As read(2), but it waits even if another program has set O_NONBLOCK.
ssize_t read_input(std::span<char> into) {
  for (;;) {
    const ssize_t size = ::read(STDIN_FILENO, into.data(), into.size());
    if (size >= 0 || (errno != EINTR && errno != EAGAIN)) return size;
    pollfd input{STDIN_FILENO, POLLIN, 0};
    (void)::poll(&input, 1, -1);
  }
}

// Copies the next bytes of a file, a socket or a pipe, and leaves them there. Fails for a terminal.
ssize_t peek_input(std::span<char> into) {
  if (const off_t at = ::lseek(STDIN_FILENO, 0, SEEK_CUR); at >= 0) {
    return ::pread(STDIN_FILENO, into.data(), into.size(), at);
  }
  const ssize_t received = ::recv(STDIN_FILENO, into.data(), into.size(), MSG_PEEK);
  std::array<int, 2> ends{};
  if (received >= 0 || ::pipe2(ends.data(), O_CLOEXEC) != 0) return received;
  const Descriptor reader{ends[0]};
  const Descriptor writer{ends[1]};
  const ssize_t copied = ::tee(STDIN_FILENO, writer.get(), into.size(), 0);
  return copied > 0 ? ::read(reader.get(), into.data(), into.size()) : copied;
}

// How many bytes can be read without passing the end of a line. In UTF-16, a line may end with the
// zero byte after a line feed.
std::size_t bytes_within_line(std::span<char> buffer) {
  const ssize_t size = peek_input(buffer);
  if (size <= 0 || buffer[0] == '\0') return 1;
  const std::string_view ahead{buffer.data(), static_cast<std::size_t>(size)};
  return std::min(ahead.find('\n'), ahead.size() - 1) + 1;
}

constexpr std::array<int, 4> kEndingSignals{SIGINT, SIGQUIT, SIGTERM, SIGHUP};
volatile std::sig_atomic_t caught_signal = 0;  // global, so that a handler can set it

// Switches the terminal's echo off as long as it lives. Signals that end the process are delayed
// until the terminal's settings are restored.
class Silence {
 public:
  Silence() {
    is_active_ = ::tcgetattr(STDIN_FILENO, &before_) == 0;
    if (!is_active_) return;
    catch_signals();
    termios silent = before_;
    silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
  }
  ~Silence() {
    if (!is_active_) return;
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before_);
    for (std::size_t i = 0; i < actions_.size(); ++i) {
      ::sigaction(kEndingSignals[i], &actions_[i], nullptr);
    }
    if (caught_signal != 0) ::raise(caught_signal);
    ::pthread_sigmask(SIG_SETMASK, &mask_, nullptr);
  }
  Silence(const Silence&) = delete;
  Silence& operator=(const Silence&) = delete;

  // Waits until there is something to read; false when a signal came first.
  [[nodiscard]] bool await_input() const {
    pollfd input{STDIN_FILENO, POLLIN, 0};
    while (is_active_ && caught_signal == 0) {
      if (::ppoll(&input, 1, nullptr, &mask_) >= 0 || errno != EINTR) return true;
    }
    return !is_active_;
  }

 private:
  // The signals are unblocked only inside ppoll, so that none is missed just before it. A signal
  // that this process was started to ignore, as a shell's background jobs are, stays ignored.
  void catch_signals() {
    caught_signal = 0;
    sigset_t blocked;
    ::sigemptyset(&blocked);
    for (const int signal : kEndingSignals) ::sigaddset(&blocked, signal);
    ::pthread_sigmask(SIG_BLOCK, &blocked, &mask_);
    struct sigaction note {};
    note.sa_handler = [](int signal) { caught_signal = signal; };
    for (std::size_t i = 0; i < actions_.size(); ++i) {
      ::sigaction(kEndingSignals[i], nullptr, &actions_[i]);
      if (actions_[i].sa_handler != SIG_IGN) ::sigaction(kEndingSignals[i], &note, nullptr);
    }
  }

  bool is_active_ = false;
  termios before_{};
  sigset_t mask_{};
  std::array<struct sigaction, kEndingSignals.size()> actions_{};
};

}  // namespace

std::string waiting_input() {
  std::array<char, 256> buffer{};
  pollfd input{STDIN_FILENO, POLLIN, 0};
  const ssize_t size = ::poll(&input, 1, 0) == 1 ? peek_input(buffer) : 0;
  return size > 0 ? std::string(buffer.data(), static_cast<std::size_t>(size)) : "";
}

std::string trimmed(const std::string& text) {
  return std::string{quorate::trimmed(text)};
}

std::optional<InputLine> Input::read_line(std::size_t bytes_max) {
  std::array<char, 16384> buffer;
  for (std::size_t taken = 0;;) {
    const ssize_t size = read_input({buffer.data(), bytes_within_line(buffer)});
    if (size < 0) return InputLine{{}, false, "cannot read standard input: " + go_errno(errno)};
    if (size == 0) return cutter_.rest();
    for (const char byte : std::string_view{buffer.data(), static_cast<std::size_t>(size)}) {
      if (taken++ > bytes_max) return InputLine{{}, false, "the input is too large for a request"};
      if (auto line = cutter_.take(byte)) return line;
    }
  }
}

std::optional<std::string> Input::ask_secret(const std::string& prompt, std::ostream& out) {
  std::optional<InputLine> line;
  {
    const Silence silence;  // first, or quick input is shown, and then discarded
    out << prompt << std::flush;
    if (silence.await_input()) line = read_line();
  }
  out << '\n' << std::flush;
  if (!line) return std::nullopt;
  if (!line->error.empty()) (void)write_until_error(STDERR_FILENO, line->error + '\n');
  return trimmed(line->text);
}

bool is_terminal(int descriptor) {
  return ::isatty(descriptor) == 1;
}

}  // namespace quorate::ctl
