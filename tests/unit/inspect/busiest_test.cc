#include "server/inspect/busiest.h"

#include <string>

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::inspect;
using std::chrono::seconds;

TEST_CASE("a busy name stays among a hundred thousand others, in bounded memory") {
  const Clock::Steady begun{};
  Busiest busiest{begun};
  for (int i = 0; i < 100'000; ++i) {
    busiest.add("rare" + std::to_string(i), Use::read, begun);
    if (i >= 50'000 && i % 10 == 0) busiest.add("busy", Use::write, begun);
  }
  const auto rates = busiest.rates(100'000, begun + seconds{1});
  REQUIRE(!rates.empty());
  CHECK(rates.size() <= Busiest::kNamesMax);
  CHECK(rates.front().name == "busy");
  CHECK(rates.front().writes_per_second <= 5000);
  CHECK(rates.front().writes_per_second >= 5000 - 105'000.0 / Busiest::kNamesMax);
}

TEST_CASE("a request counts for two periods") {
  const Clock::Steady begun{};
  Busiest busiest{begun};
  for (int i = 0; i < 12; ++i) busiest.add("a", Use::read, begun);
  CHECK(busiest.rates(1, begun + seconds{3}).at(0).reads_per_second == 4);
  CHECK(busiest.rates(1, begun + seconds{4}).at(0).reads_per_second == 3);
  CHECK(busiest.rates(1, begun + seconds{6}).empty());
}

TEST_CASE("a key counts under its folder, at most two levels deep") {
  CHECK(counted_prefix("/registry/pods/a/b") == "/registry/pods/");
  CHECK(counted_prefix("app/port") == "app/");
  CHECK(counted_prefix("/name") == "/name");
  CHECK(counted_prefix(std::string(1000, 'k')).size() == Busiest::kNameBytesMax);
}
