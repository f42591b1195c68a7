// A call that only remembers its failure.
#pragma once

#include <optional>

#include "server/net/loop/timer_wheel.h"
#include "server/v3/rpc/call.h"
#include "tests/unit/net/holding_client.h"

namespace quorate::test {

class RecordedCall final : public v3::Call {
 public:
  explicit RecordedCall(v3::CallContext context) { context_ = std::move(context); }

  void send(v3::Reply /*reply*/) override {}
  void send_frames(std::vector<std::string> /*chunks*/, std::size_t /*messages*/) override {}
  void finish() override {}
  void fail(const Error& failure) override { error = failure; }
  [[nodiscard]] bool is_open() const override { return !error; }
  [[nodiscard]] bool is_backlogged() const override { return false; }
  [[nodiscard]] std::size_t unsent_bytes() const override { return 0; }
  [[nodiscard]] net::TimerWheel& timers() override { return wheel; }
  [[nodiscard]] net::Holder& holder() const override { return *client.holder; }
  void will_last() override {}
  void hold_requests(bool /*is_held*/) override {}

  HoldingClient client;
  net::TimerWheel wheel;
  std::optional<Error> error;
};
using RecordedCallPtr = boost::intrusive_ptr<RecordedCall>;

}  // namespace quorate::test
