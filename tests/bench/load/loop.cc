#include "tests/bench/load/loop.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <poll.h>
#include <sstream>
#include <sys/prctl.h>
#include <utility>

namespace quorate::bench {
namespace {

volatile std::sig_atomic_t has_sigterm = 0;

}  // namespace

void catch_termination() {
  std::signal(SIGTERM, [](int) { has_sigterm = 1; });
}

bool is_terminated() {
  return has_sigterm != 0;
}

std::string endpoint_at(const std::string& endpoints, std::size_t number) {
  std::vector<std::string> all;
  std::istringstream list{endpoints};
  for (std::string each; std::getline(list, each, ',');) all.push_back(each);
  if (all.empty()) give_up("--endpoint is empty");
  return all[number % all.size()];
}

Loop::Loop(Restarts restarts) : restarts_{restarts} {
  // Make timeouts exact: by default the kernel may delay them by 50 us.
  ::prctl(PR_SET_TIMERSLACK, 1UL);
}

Pipe& Loop::connect(const std::string& endpoints, Listener& listener) {
  try {
    return add(std::make_unique<Pipe>(endpoint_at(endpoints, pipes_.size()), listener, restarts_));
  } catch (const SocketError& error) {
    give_up(error.what());
  }
}

Pipe& Loop::add(std::unique_ptr<Pipe> pipe) {
  return *pipes_.emplace_back(std::move(pipe));
}

void Loop::run_until(const std::function<bool()>& done,
                     std::optional<Steady::time_point> deadline) {
  std::vector<pollfd> polled;
  while (!done()) {
    polled.clear();
    for (const auto& pipe : pipes_) {
      pipe->flush();
      const int events = POLLIN | (pipe->wants_to_write() ? POLLOUT : 0);
      polled.push_back({pipe->descriptor(), static_cast<short>(events), 0});
    }
    timespec wait{};
    if (deadline) {
      const auto left = *deadline - Steady::now();
      if (left <= Steady::duration::zero()) return;
      const auto whole = std::chrono::floor<std::chrono::seconds>(left);
      wait = {whole.count(), std::chrono::nanoseconds{left - whole}.count()};
    }
    if (::ppoll(polled.data(), polled.size(), deadline ? &wait : nullptr, nullptr) < 0 &&
        errno != EINTR) {
      give_up("ppoll failed");
    }
    for (std::size_t i = 0; i < polled.size(); ++i) {
      if ((polled[i].revents & (POLLIN | POLLERR | POLLHUP)) != 0) pipes_[i]->receive();
    }
  }
}

}  // namespace quorate::bench
