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
    busiest.add("rare" + std::to_string(i), load_of(Use::read), begun);
    if (i >= 50'000 && i % 10 == 0) busiest.add("busy", load_of(Use::write), begun);
  }
  const auto rates = busiest.rates(100'000, begun + seconds{1});
  REQUIRE(!rates.empty());
  CHECK(rates.size() <= Busiest::kNamesMax);
  CHECK(rates.front().name == "busy");
  CHECK(rates.front().writes_per_second <= 5000);
  CHECK(rates.front().writes_per_second >= 5000 - 105'000.0 / Busiest::kNamesMax);
}

TEST_CASE("one large response outranks many small ones, also in a full summary") {
  const Clock::Steady begun{};
  Busiest busiest{begun};
  for (int i = 0; i < 100'000; ++i) {
    busiest.add("rare" + std::to_string(i % 1000), load_of(Use::read, 0, 30), begun);
    if (i % 20 == 0) busiest.add("reader", load_of(Use::read, 10, 100), begun);
    if (i == 50'000) busiest.add("lister", {.read_bytes = 10'000'000}, begun);
  }
  const auto rates = busiest.rates(100'000, begun + seconds{1});
  REQUIRE(rates.size() >= 2);
  CHECK(rates.size() <= Busiest::kNamesMax);
  CHECK(rates[0].name == "lister");
  CHECK(rates[0].read_bytes_per_second == 10'000'000);
  CHECK(rates[1].name == "reader");
  CHECK(rates[1].written_bytes_per_second == 0);
}

TEST_CASE("a request counts for two periods") {
  const Clock::Steady begun{};
  Busiest busiest{begun};
  for (int i = 0; i < 12; ++i) busiest.add("a", load_of(Use::read), begun);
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
