#include "server/net/loop/wheel_clock.h"

#include <chrono>

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::net;
using namespace std::chrono_literals;

namespace {

struct Ticking {
  Loop loop;
  TimerWheel wheel;
  WheelClock clock{loop, wheel};
};

}  // namespace

TEST_CASE("a timer is never early, also one that another arms when it fires") {
  Ticking t;
  Timer first;
  Timer second;
  const auto begin = std::chrono::steady_clock::now();
  const auto passed = [&] { return std::chrono::steady_clock::now() - begin; };
  t.wheel.arm(first, 15ms, [&] {
    CHECK(passed() >= 15ms);
    t.wheel.arm(second, 15ms, [&] { t.loop.stop(); });
  });
  t.loop.run();
  CHECK(passed() >= 30ms);
}

TEST_CASE("the loop sleeps while nothing is due") {
  Ticking t;
  int turns = 0;
  t.loop.at_turn_end([&] { ++turns; });
  Timer end;
  t.wheel.arm(end, 300ms, [&] { t.loop.stop(); });
  t.loop.run();
  CHECK(turns < 5);
}

TEST_CASE("the wheel's time goes on while the loop sleeps") {
  Ticking t;
  const auto before = t.wheel.now();
  const auto begin = std::chrono::steady_clock::now();
  while (std::chrono::steady_clock::now() - begin < 25ms) {
  }
  CHECK(t.wheel.now() - before >= 20ms);
}
