#include "ctl/shell/io/input_lines.h"

#include <array>
#include <cerrno>
#include <cstdint>
#include <poll.h>
#include <string>
#include <sys/eventfd.h>
#include <thread>
#include <unistd.h>
#include <utility>

#include "common/ensure.h"
#include "common/fs/descriptor.h"
#include "ctl/shell/io/terminal.h"

namespace quorate::ctl {

struct InputLines::State {
  explicit State(EventLoop& to) : loop{to}, stop{::eventfd(0, EFD_CLOEXEC)} {
    ENSURE(stop.is_open());
  }

  EventLoop& loop;
  const Descriptor stop;                                 // an eventfd that stops the reader
  Callback<void(const std::optional<InputLine>&)> take;  // used on the loop; null once stopped
  std::thread reader;
};

namespace {

using NextLine = std::optional<InputLine>;

// Waits for input and appends it. False at the end of the input, on an error, or when stopped.
bool read_some(int stop, std::string& text) {
  std::array<pollfd, 2> sources{{{STDIN_FILENO, POLLIN, 0}, {stop, POLLIN, 0}}};
  do {
    if (::poll(sources.data(), sources.size(), -1) < 0 && errno != EINTR) return false;
    if (sources[1].revents != 0) return false;
  } while (sources[0].revents == 0);
  std::array<char, 4096> buffer{};
  const ssize_t size = ::read(STDIN_FILENO, buffer.data(), buffer.size());
  if (size <= 0) return size < 0 && (errno == EINTR || errno == EAGAIN);
  text.append(buffer.data(), static_cast<std::size_t>(size));
  return true;
}

}  // namespace

InputLines::InputLines(EventLoop& loop, Callback<void(const NextLine&)> take)
    : state_{std::make_shared<State>(loop)} {
  state_->take = std::move(take);
  state_->reader = std::thread{[state = state_.get(), weak = std::weak_ptr{state_}] {
    const auto tell = [&](NextLine line) {
      state->loop.post([weak, line = std::move(line)] {
        const auto alive = weak.lock();
        if (alive != nullptr && alive->take) alive->take(line);
      });
    };
    LineCutter cutter;
    std::size_t line_bytes = 0;
    for (std::string bytes; read_some(state->stop.get(), bytes); bytes.clear()) {
      for (const char byte : bytes) {
        if (auto line = cutter.take(byte)) {
          line_bytes = 0;
          tell(std::move(line));
        } else if (++line_bytes > kInputBytesMax) {
          return tell(InputLine{{},
                                true,
                                "a line of input is longer than the limit of " +
                                    std::to_string(kInputBytesMax >> 20) + " MiB"});
        }
      }
    }
    if (auto line = cutter.rest()) tell(std::move(line));
    tell(std::nullopt);
  }};
}

InputLines::~InputLines() {
  state_->take = nullptr;
  const std::uint64_t one = 1;
  ENSURE(::write(state_->stop.get(), &one, sizeof one) == sizeof one);
  state_->reader.join();
}

}  // namespace quorate::ctl
