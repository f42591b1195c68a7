#include "server/net/connections/connections.h"

#include <algorithm>
#include <array>

#include <doctest/doctest.h>

#include "server/net/loop/loop.h"

namespace quorate::net {
namespace {

struct CountingSession final : Session {
  void on_bytes(std::string_view /*bytes*/) override {}
  void on_input_end() override {}
  void on_writable() override {}
  void on_closed(const std::string& /*why*/) override {}
  void flush() override {}
  void drain(std::chrono::milliseconds /*grace*/) override {}
  void send_response() override { ++sends; }

  int sends = 0;
};

TEST_CASE("responses are sent in groups of 16, and the rest before the next event") {
  Loop loop;
  TimerWheel timers;
  const Limits limits;
  Connections connections{{loop, timers, limits, nullptr, {}}, [] {}};
  std::array<CountingSession, 20> sessions;
  const auto sent_once = [&] { return std::ranges::count(sessions, 1, &CountingSession::sends); };
  loop.post([&] {
    for (auto& session : sessions) connections.has_response(session);
    CHECK(sent_once() == 16);
    loop.post([&] {
      CHECK(sent_once() == 20);
      loop.stop();
    });
  });
  loop.run();
}

}  // namespace
}  // namespace quorate::net
