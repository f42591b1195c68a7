// Notices the key q on a terminal, without waiting for a line end and without echo.
#pragma once

#include <optional>
#include <poll.h>
#include <termios.h>
#include <unistd.h>

namespace quorate::ctl::overview {

// Leaves standard input alone unless it is a terminal and this process is in its foreground.
class QuitKey {
 public:
  QuitKey() {
    termios settings{};
    if (!is_foreground() || ::tcgetattr(STDIN_FILENO, &settings) != 0) return;
    before_ = settings;
    settings.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
    settings.c_cc[VMIN] = 1;
    ::tcsetattr(STDIN_FILENO, TCSANOW, &settings);
  }
  ~QuitKey() {
    if (before_ && is_foreground()) ::tcsetattr(STDIN_FILENO, TCSANOW, &*before_);
  }
  QuitKey(const QuitKey&) = delete;
  QuitKey& operator=(const QuitKey&) = delete;

  // Drops the other keys. Does not block.
  [[nodiscard]] bool was_pressed() const {
    pollfd input{STDIN_FILENO, POLLIN, 0};
    char key = 0;
    while (before_ && is_foreground() && ::poll(&input, 1, 0) > 0 &&
           ::read(STDIN_FILENO, &key, 1) == 1) {
      if (key == 'q') return true;
    }
    return false;
  }

 private:
  static bool is_foreground() { return ::tcgetpgrp(STDIN_FILENO) == ::getpgrp(); }

  std::optional<termios> before_;
};

}  // namespace quorate::ctl::overview
