#include "server/replica/read/read_index.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::replica;
using namespace std::chrono_literals;

namespace {

struct ReadIndexFixture {
  void add(const std::string& name) {
    queue.add([this, name](const Status& status) {
      said.push_back(name + (status ? " ok" : " " + status.error().message));
    });
  }
  std::optional<SharedBytes> ask() { return queue.next_question(RequestId{++id}, now); }
  void confirm(const SharedBytes& context, Index index) { queue.confirmed(context, index, now); }
  // One reader's whole round.
  void read_in(std::chrono::microseconds time) {
    queue.add([](const Status&) {});
    const auto question = ask();
    now += time;
    confirm(question.value(), Index{});
  }
  // Adds readers until one has to wait for a round to end.
  int rounds_that_begin() {
    int rounds = 0;
    for (add("r"); ask(); add("r")) ++rounds;
    return rounds;
  }
  void tick(int times = 1) {
    for (int i = 0; i < times; ++i) queue.tick({Code::unavailable, "late"});
  }

  ReadIndexQueue queue{5, 20};
  std::uint64_t id = 0;
  Clock::Steady now;
  std::vector<std::string> said;
};

using Said = std::vector<std::string>;

}  // namespace

TEST_CASE("a read request has its id in eight big-endian bytes, and is sent only for readers") {
  ReadIndexFixture f;
  CHECK_FALSE(f.ask().has_value());
  f.add("a");
  f.id = 0x0102030405060707;
  CHECK(f.ask()->view() == "\x01\x02\x03\x04\x05\x06\x07\x08");
}

TEST_CASE("readers run when their index is applied, and later readers wait for the next round") {
  ReadIndexFixture f;
  f.add("a");
  const auto first = f.ask();
  f.add("b");
  CHECK_FALSE(f.ask().has_value());
  f.confirm(*first, Index{5});
  const auto second = f.ask();
  REQUIRE(second.has_value());
  f.confirm(*second, Index{7});
  CHECK(f.queue.is_idle());
  f.queue.applied(Index{4});
  CHECK(f.said.empty());
  f.queue.applied(Index{6});
  CHECK(f.said == Said{"a ok"});
  f.queue.applied(Index{7});
  CHECK(f.said == Said{"a ok", "b ok"});
}

TEST_CASE("a late response serves its own round, and no later one") {
  ReadIndexFixture f;
  f.add("a");
  const auto first = f.ask();
  f.tick(5);
  const auto second = f.ask();
  REQUIRE(second.has_value());
  f.add("b");
  f.confirm(*first, Index{1});
  REQUIRE(f.ask().has_value());
  f.confirm(*second, Index{1});
  f.queue.applied(Index{1});
  CHECK(f.said == Said{"a ok"});
}

TEST_CASE("readers fail at their deadline, whether their request was sent or not") {
  ReadIndexFixture f;
  SUBCASE("the request was sent") {
    f.add("a");
    (void)f.ask();
  }
  SUBCASE("the request was not sent, because there is no leader") {
    f.add("a");
  }
  SUBCASE("the index was confirmed, but never applied") {
    f.add("a");
    f.confirm(*f.ask(), Index{1});
  }
  f.tick(19);
  CHECK(f.said.empty());
  f.tick();
  CHECK(f.said == Said{"a late"});
  CHECK(f.queue.is_idle());
}

TEST_CASE("a new leader is asked at once") {
  ReadIndexFixture f;
  f.add("a");
  (void)f.ask();
  f.queue.leader_changed();
  const auto again = f.ask();
  REQUIRE(again.has_value());
  f.confirm(*again, Index{1});
  f.queue.applied(Index{1});
  CHECK(f.said == Said{"a ok"});
}

TEST_CASE("rounds overlap only if they mostly wait for the network") {
  ReadIndexFixture f;
  f.read_in(2ms);
  SUBCASE("a slow network") {
    CHECK(f.rounds_that_begin() == 8);
  }
  SUBCASE("a fast network") {
    for (int i = 0; i < 50; ++i) f.read_in(500us);
    CHECK(f.rounds_that_begin() == 1);
  }
  SUBCASE("busy members") {
    f.read_in(50ms);
    CHECK(f.rounds_that_begin() == 1);
  }
  SUBCASE("a new leader may be near") {
    f.queue.leader_changed();
    CHECK(f.rounds_that_begin() == 1);
  }
}

TEST_CASE("rounds begin to overlap after the network has become slow") {
  ReadIndexFixture f;
  f.read_in(300us);
  for (int i = 0; i < 400; ++i) {
    f.add("a");
    const auto question = f.ask();
    f.tick();
    f.now += 100ms;
    f.confirm(question.value(), Index{});
  }
  CHECK(f.rounds_that_begin() > 1);
}

TEST_CASE("a response serves its own round and earlier ones, but no round that overlaps it later") {
  ReadIndexFixture f;
  f.read_in(100ms);
  f.add("a");
  const auto lost = f.ask();
  f.add("b");
  const auto second = f.ask();
  f.add("c");
  const auto third = f.ask();
  f.confirm(second.value(), Index{1});
  f.confirm(lost.value(), Index{1});
  f.queue.applied(Index{1});
  CHECK(f.said == Said{"a ok", "b ok"});
  f.confirm(third.value(), Index{2});
  f.queue.applied(Index{2});
  CHECK(f.said == Said{"a ok", "b ok", "c ok"});
}

TEST_CASE("one question to a new leader serves all rounds under way") {
  ReadIndexFixture f;
  f.read_in(100ms);
  for (const char* name : {"a", "b"}) {
    f.add(name);
    REQUIRE(f.ask().has_value());
  }
  f.queue.leader_changed();
  const auto again = f.ask();
  CHECK_FALSE(f.ask().has_value());
  f.confirm(again.value(), Index{1});
  f.queue.applied(Index{1});
  CHECK(f.said == Said{"a ok", "b ok"});
}
