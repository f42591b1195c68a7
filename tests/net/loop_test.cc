#include "server/net/loop.h"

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
