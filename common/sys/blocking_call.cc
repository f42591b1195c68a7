#include "common/sys/blocking_call.h"

#include <csignal>
#include <system_error>
#include <thread>

namespace quorate {

Status start_detached(Callback<void()> work) {
  // A new thread inherits the signal mask. Block all signals, so that they go to the threads that
  // handle them.
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  Status started;
  try {
    std::thread{[work = std::move(work)]() mutable { work(); }}.detach();
  } catch (const std::system_error& error) {
    started =
        Error{Code::resource_exhausted, std::string{"cannot start a thread: "} + error.what()};
  }
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return started;
}

}  // namespace quorate
