#include "ctl/shell/io/interruption.h"

#include <cstdlib>

namespace quorate::ctl {
namespace {

volatile std::sig_atomic_t interrupted_by = 0;

void note(int signal) {
  interrupted_by = signal;
}

}  // namespace

void end_by(int signal) {
  std::signal(signal, SIG_DFL);
  std::raise(signal);
  std::_Exit(128 + signal);  // reached only if the signal is blocked
}

bool is_ignored(int signal) {
  struct sigaction now {};
  return ::sigaction(signal, nullptr, &now) == 0 && now.sa_handler == SIG_IGN;
}

Interruption::Interruption() {
  interrupted_by = 0;
  for (std::size_t i = 0; i < kSignals.size(); ++i) {
    ::sigaction(kSignals[i], nullptr, &before_[i]);
    if (before_[i].sa_handler == SIG_IGN) continue;
    struct sigaction taken {};
    taken.sa_handler = note;
    taken.sa_flags = SA_RESTART;
    ::sigaction(kSignals[i], &taken, nullptr);
  }
}

Interruption::~Interruption() {
  for (std::size_t i = 0; i < kSignals.size(); ++i) {
    ::sigaction(kSignals[i], &before_[i], nullptr);
  }
}

int Interruption::signal() const {
  return interrupted_by;
}

}  // namespace quorate::ctl
