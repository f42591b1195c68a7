#include "server/http/response_budget.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <vector>

#include <doctest/doctest.h>

#include "tests/net/holding_client.h"

using namespace quorate;
using namespace quorate::http;
using namespace std::chrono_literals;
using quorate::net::Use;
using quorate::test::HoldingClient;
using Share = ResponseBudget::Share;

namespace {

// Sizes are in this unit. So up to 50 is short, and none is small.
constexpr std::size_t kUnit = 128 * 1024;

// Asks the budget for one response after another. The responses are numbered from 0.
struct BudgetWorld {
  explicit BudgetWorld(std::size_t units = 800) : budget{units * kUnit, 60s, timers} {}

  HoldingClient& connect() { return clients.emplace_back(budget.account()); }
  // A response begins in the next tick at the latest, if there is space.
  void ask(std::size_t units) {
    ask(connect(), units * kUnit);
    wait();
  }
  void ask(const HoldingClient& client, std::size_t bytes) {
    const std::size_t number = shares.size();
    client.holder->note_request();
    shares.emplace_back();
    places.emplace_back();
    const auto begin = [this, number](Share share) {
      begun.push_back(number);
      shares[number] = std::move(share);
    };
    if (auto share = budget.take(*client.holder, bytes)) return begin(*std::move(share));
    places[number] =
        budget.wait(*client.holder, bytes, begin, [this, number] { given_up.push_back(number); });
  }
  // `reader` reads 100 units a second.
  void wait(std::chrono::milliseconds time = 20ms, const HoldingClient* reader = nullptr) {
    for (auto ticks = time / net::TimerWheel::kTick; ticks > 0; --ticks) {
      if (reader != nullptr) reader->holder->moved(kUnit);
      timers.advance(1);
      budget.end_turn(2 * budget.bytes_max());
    }
  }

  net::TimerWheel timers;
  ResponseBudget budget;
  std::deque<HoldingClient> clients;
  std::vector<Share> shares;
  std::vector<std::unique_ptr<ResponseBudget::Place>> places;
  std::vector<std::size_t> begun;
  std::vector<std::size_t> given_up;
};

// Each client lists 20 units. A response stays in its client's output until the test removes it.
struct CrowdWorld : BudgetWorld {
  static constexpr std::size_t kBytes = 20 * kUnit;

  std::size_t list(HoldingClient& client) {
    listers.push_back(&client);
    ask(client, kBytes);
    return listers.size() - 1;
  }
  // Returns after the budget has filled. Each client reads this much in a second.
  void gather(int count, std::size_t bytes) {
    crowd_size = static_cast<std::size_t>(count);
    crowd_rate = bytes;
    while (count-- > 0) list(connect());
    run(400ms);
  }
  // Those who came after the crowd read at once.
  void run(std::chrono::milliseconds time) {
    for (auto ticks = time / net::TimerWheel::kTick; ticks > 0; --ticks) {
      wait(net::TimerWheel::kTick);
      for (; sent < begun.size(); ++sent) {
        shares[begun[sent]] = {};
        listers[begun[sent]]->hold(Use::output, kBytes);
        if (begun[sent] >= crowd_size) listers[begun[sent]]->charges.clear();
      }
      for (std::size_t each = 0; each < crowd_size; ++each) {
        if (!listers[each]->charges.empty()) listers[each]->holder->moved(crowd_rate / 100);
      }
    }
  }
  [[nodiscard]] bool has_begun(std::size_t number) const {
    return std::ranges::count(begun, number) == 1;
  }
  [[nodiscard]] std::uint64_t closed() const { return budget.account()->closed().connections; }

  std::vector<HoldingClient*> listers;  // by response
  std::size_t crowd_size = 0;
  std::size_t crowd_rate = 0;
  std::size_t sent = 0;
};

using Numbers = std::vector<std::size_t>;

}  // namespace

TEST_CASE("responses begin at once while the budget lasts, and then the shortest first") {
  BudgetWorld world;
  for (const std::size_t units : {500u, 300u, 400u, 100u}) world.ask(units);
  CHECK(world.begun == Numbers{0, 1});
  world.shares[1] = {};
  world.wait();
  CHECK(world.begun == Numbers{0, 1, 3});
  world.shares[0] = {};
  world.wait();
  CHECK(world.begun == Numbers{0, 1, 3, 2});
}

TEST_CASE("shorter responses do not overtake a long one for ever") {
  BudgetWorld world;
  world.ask(200);
  world.ask(700);
  // Two of the shorter ones always overlap.
  for (std::size_t last = 0; std::ranges::count(world.begun, 1) == 0;) {
    REQUIRE(world.shares.size() < 200);
    world.ask(200);
    world.shares[std::exchange(last, world.shares.size() - 1)] = {};
  }
}

TEST_CASE("responses that fill the budget leave space for shorter ones") {
  BudgetWorld world;
  world.ask(700);
  CHECK(world.shares[0].grow_to(800 * kUnit));
  CHECK_FALSE(world.shares[0].grow_to(801 * kUnit));
  for (const std::size_t units : {100u, 30u, 30u, 5u}) world.ask(units);
  CHECK(world.begun == Numbers{0, 2, 4});
}

TEST_CASE("a share grows while the budget lasts, and is given back whole") {
  BudgetWorld world;
  world.ask(0);
  world.ask(0);
  CHECK(world.shares[0].grow_to(500 * kUnit));
  CHECK_FALSE(world.shares[1].grow_to(301 * kUnit));
  CHECK(world.shares[1].grow_to(300 * kUnit));
  CHECK(world.shares[0].grow_to(100 * kUnit));  // a share never shrinks
  CHECK(world.budget.free_bytes() == 0);
  world.shares[1] = {};
  CHECK(world.budget.free_bytes() == 300 * kUnit);
}

TEST_CASE("a small response always has space, unless its own client does not read") {
  BudgetWorld world;
  const HoldingClient& stalled = world.connect().hold(Use::output, 1000 * kUnit);
  world.ask(stalled, 100);
  world.ask(world.connect(), ResponseBudget::kSmallBytes);
  CHECK(world.begun == Numbers{1});
}

TEST_CASE("a stalled client is closed for another client's response, but not for its own") {
  BudgetWorld world;
  const HoldingClient& stalled = world.connect().hold(Use::output, 500 * kUnit);
  world.ask(stalled, 100 * kUnit);
  world.wait(10s);
  world.ask(200);
  CHECK(world.begun == Numbers{1});
  CHECK_FALSE(stalled.is_closed);
  world.ask(200);
  CHECK(stalled.is_closed);
  world.wait();
  CHECK(std::ranges::count(world.begun, 2) == 1);
}

TEST_CASE("near the ceiling, responses wait instead of getting their clients closed") {
  BudgetWorld world;
  world.connect().hold(Use::input, 1200 * kUnit).hold(Use::excused, 1200 * kUnit);
  for (int i = 0; i < 3; ++i) world.ask(100);
  CHECK(world.begun == Numbers{0, 1});
  world.shares[0] = {};
  world.wait();
  CHECK(world.begun == Numbers{0, 1, 2});
}

TEST_CASE("near the ceiling, slow readers do not keep a short response waiting for ever") {
  BudgetWorld world;
  world.connect().hold(Use::input, 1000 * kUnit).hold(Use::excused, 1000 * kUnit);
  world.connect().hold(Use::output, 350 * kUnit);
  world.wait();
  world.ask(10);
  CHECK(world.begun.empty());
  world.wait(300ms);
  CHECK(world.begun == Numbers{0});
}

TEST_CASE("a burst on new connections passes a crowd of slow readers, and nobody is closed") {
  CrowdWorld world;
  world.gather(200, 300'000);
  world.run(5s);
  const std::size_t before = world.begun.size();
  CHECK(before < 50);
  for (int i = 0; i < 100; ++i) world.list(world.connect());
  world.run(600ms);
  for (std::size_t each = 200; each < 300; ++each) CHECK(world.has_begun(each));
  CHECK(world.begun.size() == before + 100);
  CHECK(world.closed() == 0);
}

TEST_CASE("a client that has read quickly before passes a crowd that asks at the same time") {
  CrowdWorld world;
  HoldingClient& known = world.connect();
  known.hold(Use::output, CrowdWorld::kBytes).charges.clear();
  world.crowd_size = 201;
  for (int i = 0; i < 100; ++i) world.list(world.connect());
  const std::size_t number = world.list(known);
  for (int i = 0; i < 100; ++i) world.list(world.connect());
  world.run(400ms);
  CHECK(world.has_begun(number));
}

TEST_CASE("a known client passes a crowd that has read quickly before, and now stalls") {
  CrowdWorld world;
  const auto known = [&]() -> HoldingClient& {
    HoldingClient& client = world.connect();
    client.hold(Use::output, CrowdWorld::kBytes).charges.clear();
    return client;
  };
  world.crowd_size = 200;
  for (int i = 0; i < 200; ++i) world.list(known());
  world.run(100ms);
  const std::size_t number = world.list(known());
  world.run(400ms);
  CHECK(world.has_begun(number));
}

TEST_CASE("responses that pass slow readers leave space for a longer one that is overdue") {
  BudgetWorld world;
  world.connect().hold(Use::output, 350 * kUnit);
  world.ask(400);
  world.ask(500);
  world.wait(1100ms);
  world.ask(100);
  world.wait(300ms);
  CHECK(world.begun == Numbers{0});
  world.shares[0] = {};
  world.wait();
  CHECK(std::ranges::count(world.begun, 1) == 1);
}

TEST_CASE("a client at the end of a queue that moves does not count as idle") {
  BudgetWorld world;
  for (int i = 0; i < 200; ++i) world.ask(world.connect(), 200 * kUnit);
  for (int tick = 0; tick < 100; ++tick) {
    for (const std::size_t number : world.begun) world.shares[number] = {};
    world.wait(net::TimerWheel::kTick);
  }
  REQUIRE(world.begun.size() < 200);
  CHECK(world.clients.back().holder->progress_time() >= 900ms);
}

TEST_CASE("a client does not count as idle while its response is being built") {
  BudgetWorld world;
  world.ask(1);
  world.wait(1s);
  REQUIRE(world.shares[0].grow_to(kUnit));
  CHECK(world.clients[0].holder->progress_time() >= 1s);
}

TEST_CASE("slow readers that pass the queue take at most the budget again") {
  CrowdWorld world;
  world.crowd_size = 200;
  world.crowd_rate = 300'000;
  for (int i = 0; i < 200; ++i) world.connect();
  for (HoldingClient& each : world.clients) world.listers.push_back(&each);
  for (HoldingClient& each : world.clients) {
    world.ask(each, CrowdWorld::kBytes);
    world.run(300ms);
    CHECK(world.budget.account()->total() <= 2 * world.budget.bytes_max());
  }
  CHECK(world.begun.size() > 70);
}

TEST_CASE("slow readers are closed for waiting responses if they hardly move even together") {
  CrowdWorld world;
  SUBCASE("a crowd") {
    world.gather(200, 50'000);
    world.run(2s);
    CHECK(world.closed() == 0);
    world.run(6s);
    CHECK(world.begun.size() == 200);
    CHECK(world.budget.account()->closed().last_reason == "slow");
  }
  SUBCASE("one busy client") {
    world.gather(200, 200'000);
    world.run(20s);
    CHECK(world.closed() == 0);
  }
  SUBCASE("a few long downloads") {
    for (int i = 0; i < 3; ++i)
      world.listers.push_back(&world.connect().hold(Use::output, 500 * kUnit));
    world.crowd_size = world.sent = 3;
    world.crowd_rate = 1'000'000;
    world.begun = {0, 1, 2};
    world.ask(world.connect(), 700 * kUnit);
    world.run(20s);
    CHECK(world.begun.size() == 3);
    CHECK(world.closed() == 0);
  }
  SUBCASE("a narrow link") {
    world.gather(200, 50'000);
    for (HoldingClient& each : world.clients) each.holder->set_link_full(true);
    world.run(20s);
    const std::size_t passing = world.list(world.connect());
    world.run(1s);
    CHECK(world.has_begun(passing));
    CHECK(world.closed() == 0);
  }
}

TEST_CASE("idle connections near the ceiling keep no response waiting") {
  BudgetWorld world;
  world.connect().hold(Use::standing, 1200 * kUnit);
  for (int i = 0; i < 3; ++i) world.ask(100);
  CHECK(world.begun == Numbers{0, 1, 2});
}

TEST_CASE("the budget is starved while live clients keep short responses waiting for seconds") {
  BudgetWorld world;
  HoldingClient& slow = world.connect().hold(Use::output, 1700 * kUnit);
  world.ask(700);
  world.wait(6s, &slow);
  CHECK_FALSE(world.budget.is_starved());
  world.ask(1);
  world.wait(6s, &slow);
  CHECK(world.budget.is_starved());
  CHECK_FALSE(slow.is_closed);
  slow.charges.clear();
  world.wait();
  CHECK_FALSE(world.budget.is_starved());
}

TEST_CASE("a client that hangs up leaves the queue") {
  BudgetWorld world;
  world.ask(700);
  world.ask(700);
  world.ask(700);
  world.places[1] = nullptr;
  world.shares[0] = {};
  world.wait();
  CHECK(world.begun == Numbers{0, 2});
}

TEST_CASE("only a long wait ends in a refusal") {
  BudgetWorld world;
  world.ask(700);
  world.ask(700);
  world.wait(59s);
  CHECK(world.given_up.empty());
  world.wait(2s);
  CHECK(world.given_up == Numbers{1});
  world.shares[0] = {};
  world.wait();
  CHECK(world.begun == Numbers{0});
}

TEST_CASE("a response that began after a wait is not given up later") {
  BudgetWorld world;
  world.ask(700);
  world.ask(700);
  world.shares[0] = {};
  world.wait(61s);
  CHECK(world.begun == Numbers{0, 1});
  CHECK(world.given_up.empty());
}

TEST_CASE("a response larger than the budget begins when the budget is nearly unused") {
  BudgetWorld world;
  world.ask(200);
  world.ask(5000);
  world.wait();
  CHECK(world.begun == Numbers{0});
  world.shares[0] = {};
  world.wait();
  CHECK(world.begun == Numbers{0, 1});
}

TEST_CASE("only some megabytes of responses begin at a time, however large the budget is") {
  BudgetWorld world{8000};
  for (int i = 0; i < 5; ++i) world.ask(world.connect(), 10 << 20);
  world.ask(world.connect(), 0);  // a response of size 0 need not wait for the large ones
  CHECK(world.begun == Numbers{0, 1, 5});
  world.wait();
  CHECK(world.begun == Numbers{0, 1, 5, 2, 3});
  world.wait();
  CHECK(world.begun == Numbers{0, 1, 5, 2, 3, 4});
}

TEST_CASE("a response that is alone may exceed the budget while the process has memory") {
  BudgetWorld world;
  world.ask(100);
  CHECK_FALSE(world.shares[0].overdraw_to(900 * kUnit));
  bool has_free_memory = true;
  world.budget.allow_overdraft([&] { return has_free_memory; });
  world.ask(200);
  CHECK_FALSE(world.shares[0].overdraw_to(900 * kUnit));
  world.shares[1] = {};
  CHECK(world.shares[0].overdraw_to(2000 * kUnit));
  net::Holder& other = *world.connect().holder;
  world.wait();
  CHECK_FALSE(world.budget.take(other, 100 * kUnit).has_value());
  CHECK(world.budget.take(other, 50 * kUnit).has_value());
  has_free_memory = false;
  CHECK_FALSE(world.shares[0].overdraw_to(2001 * kUnit));
  world.shares[0] = {};
  CHECK(world.budget.take(other, 100 * kUnit).has_value());
}
