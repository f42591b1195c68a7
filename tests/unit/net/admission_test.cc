#include "server/net/connections/admission.h"

#include <doctest/doctest.h>

using namespace quorate::net;

TEST_CASE("clients leave connections for monitors, and both leave connections for members") {
  for (const std::size_t most : {20UL, 250UL, 874UL, 65'386UL}) {
    TimerWheel timers;
    Admission admission{most, timers, {}};
    const auto fill = [&](Audience audience) {
      std::size_t count = 0;
      for (; admission.has_capacity_for(audience); ++count) admission.entered();
      return count;
    };
    const std::size_t clients = fill(Audience::clients);
    const std::size_t monitors = fill(Audience::monitors);
    const std::size_t members = fill(Audience::members);
    CHECK(clients >= most / 2);
    CHECK(monitors > 0);
    CHECK(members > monitors);
    CHECK(clients + monitors + members == most);
  }
}
