#include "server/http/response_budget.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <vector>

#include <doctest/doctest.h>

#include "tests/unit/net/holding_client.h"

using namespace quorate;
using namespace quorate::http;
using namespace std::chrono_literals;
using quorate::net::Use;
using quorate::test::HoldingClient;
using Share = ResponseBudget::Share;

namespace {

// Sizes are in this unit. So none is small.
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
  void wait(std::chrono::milliseconds time = 20ms) {
    for (auto ticks = time / net::TimerWheel::kTick; ticks > 0; --ticks) {
      timers.advance(1);
      budget.account()->end_turn(timers.now());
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

using Numbers = std::vector<std::size_t>;

}  // namespace

TEST_CASE("a tick builds only one response that exceeds a tick's bytes") {
  BudgetWorld world{4000};
  for (int i = 0; i < 12; ++i) world.ask(world.connect(), net::kTickBytesMax + 1);
  for (std::size_t count = 1; count <= 12; ++count) {
    REQUIRE(world.begun.size() == count);
    world.wait();
  }
}

TEST_CASE("responses wait in order, authenticated clients first") {
  BudgetWorld world;
  for (const std::size_t units : {500u, 600u, 500u, 500u}) world.ask(units);
  world.clients.back().holder->set_authenticated();
  for (int i = 0; i < 3; ++i) {
    world.shares[world.begun.back()] = {};
    world.wait();
  }
  CHECK(world.begun == Numbers{0, 3, 1, 2});
}

TEST_CASE("responses that pass take at most the budget again, and leave space for shorter ones") {
  BudgetWorld world;
  for (int i = 0; i < 40; ++i) {
    world.ask(100);
    world.wait(1s);
  }
  CHECK(world.begun.size() == 8 + 7);
  world.ask(50);
  CHECK(world.begun.back() == 40);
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

TEST_CASE("one of each size passes a full budget") {
  BudgetWorld world;
  world.ask(700);
  CHECK(world.shares[0].grow_to(800 * kUnit));
  CHECK_FALSE(world.shares[0].grow_to(801 * kUnit));
  for (const std::size_t units : {100u, 30u, 30u, 5u}) world.ask(units);
  CHECK(world.begun == Numbers{0, 1, 2, 4});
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
  const HoldingClient& behind = world.connect().hold(Use::output, 3000 * kUnit);
  const auto may_take = [&](const HoldingClient& client, std::size_t bytes) {
    return world.budget.take(*client.holder, bytes).has_value();
  };
  for (int i = 0; i < 5; ++i) CHECK(may_take(behind, 60'000));
  CHECK_FALSE(may_take(behind, 60'000));
  CHECK(may_take(behind, 100));
  CHECK(may_take(world.connect(), 60'000));
  behind.holder->sent(60'000);
  CHECK(may_take(behind, 60'000));
}

TEST_CASE("the budget is starved while live clients keep short responses waiting for seconds") {
  BudgetWorld world;
  HoldingClient& slow = world.connect().hold(Use::output, 3000 * kUnit);
  world.ask(700);
  world.wait(6s);
  CHECK_FALSE(world.budget.is_starved());
  world.ask(1);
  world.wait(6s);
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

TEST_CASE("a watcher waits for as long as the queue moves") {
  BudgetWorld world;
  world.ask(700);
  world.ask(700);
  bool has_given_up = false;
  const auto place = world.budget.wait(
      *world.connect().holder, 700 * kUnit, [](Share) {}, [&] { has_given_up = true; },
      ResponseBudget::Timeout::from_last_grant);
  world.wait(50s);
  world.shares[0] = {};
  world.wait(60s);
  CHECK_FALSE(has_given_up);
  world.wait(20s);
  CHECK(has_given_up);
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
  world.ask(50);
  CHECK(world.begun.back() == 2);
  has_free_memory = false;
  CHECK_FALSE(world.shares[0].overdraw_to(2001 * kUnit));
  world.shares[0] = {};
  CHECK(world.budget.take(other, 100 * kUnit).has_value());
}
