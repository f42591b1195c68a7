#include "server/net/loop/loop.h"

#include <string>

#include <doctest/doctest.h>

TEST_CASE("deferred work runs after its event, and before the next") {
  quorate::net::Loop loop;
  std::string order;
  loop.post([&] {
    loop.post([&] {
      order += "next";
      loop.stop();
    });
    loop.after_event([&] { order += "deferred, "; });
    order += "event, ";
  });
  loop.run();
  CHECK(order == "event, deferred, next");
}

TEST_CASE("a hook may add hooks, which run in the same turn") {
  quorate::net::Loop loop;
  std::string order;
  loop.at_turn_end([&] {
    for (int i = 0; i < 3; ++i) loop.at_turn_end([&] { order += "+"; });
    order += "first, ";
  });
  loop.at_turn_end([&] {
    order += "second, ";
    loop.stop();
  });
  loop.post([] {});
  loop.run();
  CHECK(order == "first, second, +++");
}
