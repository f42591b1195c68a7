#include "server/v3/rpc/leader_gate.h"

#include <utility>

namespace quorate::v3 {

void LeaderGate::enter(CallPtr call, Callback<void()> ask) {
  waiting_.push_back({std::move(call), std::move(ask)});
  let_in();
}

void LeaderGate::leave() {
  --inside_;
  let_in();
}

void LeaderGate::fail_waiting(const Error& error) {
  for (const Waiting& each : std::exchange(waiting_, {})) each.call->fail(error);
}

void LeaderGate::let_in() {
  if (std::exchange(is_letting_in_, true)) return;  // the loop below goes on
  while (inside_ < calls_max_ && !waiting_.empty()) {
    Waiting next = std::move(waiting_.front());
    waiting_.pop_front();
    if (!next.call->is_open()) continue;
    ++inside_;
    next.ask();
  }
  is_letting_in_ = false;
}

}  // namespace quorate::v3
