#include "server/net/account.h"

#include <algorithm>
#include <deque>

#include <doctest/doctest.h>

#include "tests/net/holding_client.h"

namespace quorate::net {
namespace {

using namespace std::chrono_literals;
using test::HoldingClient;

constexpr std::size_t kKiB = 1024;
constexpr std::size_t kMiB = 1024 * kKiB;

struct AccountWorld {
  HoldingClient& add(Use use, std::size_t bytes) {
    return clients.emplace_back(account).hold(use, bytes);
  }
  // Calls `each` ten times a second.
  void wait(
      std::chrono::milliseconds time, const std::function<void()>& each = [] {}) {
    for (const auto end = now + time; now < end;) {
      each();
      account->end_turn(now += 100ms, 128 * kMiB);
    }
  }

  std::shared_ptr<Account> account = std::make_shared<Account>(64 * kMiB);
  std::deque<HoldingClient> clients;
  std::chrono::milliseconds now{};
};

TEST_CASE("a charge counts for its connection and for the account, until it is gone") {
  AccountWorld world;
  HoldingClient& client = world.add(Use::input, 8 * kKiB).hold(Use::excused, 6 * kKiB);
  world.add(Use::output, 4 * kKiB + 1);
  CHECK(client.holder->total() == 8 * kKiB);
  CHECK(client.holder->owed(Use::input) == 2 * kKiB);
  CHECK(world.account->total() == 12 * kKiB);
  world.clients.clear();
  CHECK(world.account->total() == 0);
}

TEST_CASE("a response on its way to the connection's thread tells nothing about the client") {
  AccountWorld world;
  HoldingClient& waiting = world.add(Use::relayed, 100 * kMiB);
  CHECK(world.account->bytes(Use::output) == 100 * kMiB);
  world.wait(5s);
  const HoldingClient& stalled = world.add(Use::output, 30 * kMiB);
  world.wait(1s);
  CHECK(stalled.is_closed);
  CHECK_FALSE(waiting.is_closed);
  waiting.charges.clear();
  CHECK_FALSE(waiting.holder->has_kept_pace());
  CHECK_FALSE(waiting.hold(Use::output, 100 * kMiB).holder->is_slow());
}

TEST_CASE("the largest stalled connections pay, and no more of them than needed") {
  AccountWorld world;
  const HoldingClient& small = world.add(Use::output, kMiB);
  const HoldingClient& large = world.add(Use::output, 8 * kMiB);
  const HoldingClient& tiny = world.add(Use::output, kSmallBytes);
  world.wait(2500ms);  // a slow reader's TCP window may stay closed for so long
  world.account->reclaim(Use::output, kMiB);
  CHECK_FALSE(large.is_closed);
  world.wait(Account::kStallTime);
  world.account->reclaim(Use::output, 2 * kMiB);
  CHECK(large.is_closed);
  CHECK_FALSE(small.is_closed);
  world.wait(100ms);
  world.account->reclaim(Use::output, 64 * kMiB);
  CHECK(small.is_closed);
  CHECK_FALSE(tiny.is_closed);
  CHECK(world.account->closed().connections == 2);
  CHECK(world.account->closed().bytes == 9 * kMiB);
  CHECK(world.account->closed().last_reason == "stalled");
}

TEST_CASE("memory that a closing connection will free is not reclaimed twice") {
  AccountWorld world;
  world.add(Use::output, 8 * kMiB).frees_at_once = false;
  const HoldingClient& other = world.add(Use::output, kMiB);
  world.wait(5s, [&] { world.account->reclaim(Use::output, kMiB); });
  CHECK(world.account->closed().connections == 1);
  CHECK_FALSE(other.is_closed);
}

TEST_CASE("a slow link makes progress, and a trickle does not") {
  AccountWorld world;
  const HoldingClient& slow = world.add(Use::output, kMiB);
  const HoldingClient& trickle = world.add(Use::output, kMiB);
  world.wait(5s, [&] {
    slow.holder->moved(4 * kKiB);
    trickle.holder->moved(100);
    world.account->reclaim(Use::output, 64 * kMiB);
  });
  CHECK_FALSE(slow.is_closed);
  CHECK(trickle.is_closed);
}

TEST_CASE("neither an idle time nor a pause of the server is a stall") {
  AccountWorld world;
  HoldingClient& client = world.add(Use::standing, 24 * kKiB);
  world.wait(10s);
  client.hold(Use::output, kMiB);
  world.now += 10s;
  world.wait(200ms, [&] { world.account->reclaim(Use::output, kMiB); });
  CHECK_FALSE(client.is_closed);
}

TEST_CASE("stalled uploads are closed if they fill the input, but not those that wait for us") {
  AccountWorld world;
  const HoldingClient& waiting = world.add(Use::input, 40 * kMiB).hold(Use::excused, 40 * kMiB);
  HoldingClient& burst = world.add(Use::input, kMiB).hold(Use::excused, kKiB);
  const HoldingClient& first = world.add(Use::input, kMiB);
  world.wait(3s);
  CHECK_FALSE(first.is_closed);
  const HoldingClient& second = world.add(Use::input, 20 * kMiB);
  world.wait(3s);
  CHECK(second.is_closed);
  CHECK_FALSE(waiting.is_closed);
  CHECK_FALSE(burst.is_closed);
  burst.hold(Use::input, 20 * kMiB);  // the gate holds back none of these
  world.wait(3s);
  CHECK(burst.is_closed);
}

TEST_CASE("a client that ignores flow control is closed") {
  AccountWorld world;
  const HoldingClient& other = world.add(Use::input, kMiB);
  const HoldingClient& flood = world.add(Use::input, 100 * kMiB).hold(Use::excused, 100 * kMiB);
  world.wait(100ms);
  CHECK(flood.is_closed);
  CHECK_FALSE(other.is_closed);
}

TEST_CASE("unfinished requests may not exceed the limit, even while they make progress") {
  AccountWorld world;
  for (int i = 0; i < 64; ++i) world.add(Use::input, kMiB);
  world.wait(100ms);
  CHECK(world.account->closed().connections == 0);
  world.add(Use::input, kMiB);
  world.wait(100ms);
  CHECK(world.account->closed().connections == 1);
}

TEST_CASE("beyond the ceiling, a busy client outlasts an idle crowd but a huge one does not") {
  AccountWorld world;
  const HoldingClient& busy = world.add(Use::standing, kMiB);
  const auto work = [&] { busy.holder->moved(100); };
  for (int i = 0; i < 5000; ++i) world.add(Use::standing, 24 * kKiB);
  world.wait(10s, work);
  CHECK(world.account->closed().connections == 0);
  const HoldingClient& huge = world.add(Use::standing, 50 * kMiB);
  world.wait(100ms, work);
  CHECK(huge.is_closed);
  CHECK(world.account->closed().connections == 1);
  for (int i = 0; i < 2000; ++i) world.add(Use::standing, 24 * kKiB);
  world.wait(100ms, work);
  CHECK(world.account->total() <= (128 + 8) * kMiB);
  CHECK_FALSE(busy.is_closed);
  CHECK_FALSE(world.clients.back().is_closed);
}

TEST_CASE("an established client outlasts a flood of new connections") {
  AccountWorld world;
  const HoldingClient& established = world.add(Use::standing, 40 * kKiB);
  world.wait(2s, [&] { established.holder->moved(100); });
  world.wait(1s);
  for (int i = 0; i < 2000; ++i) world.add(Use::standing, 90 * kKiB);
  world.wait(100ms);
  CHECK(world.account->closed().connections > 0);
  CHECK_FALSE(established.is_closed);
}

TEST_CASE("far beyond the ceiling, slow readers pay before a larger and quicker one") {
  AccountWorld world;
  const HoldingClient& quick = world.add(Use::output, 10 * kMiB);
  for (int i = 0; i < 80; ++i) world.add(Use::output, kMiB);
  const auto read = [&] {
    for (const HoldingClient& client : world.clients) client.holder->moved(2 * kKiB);
    quick.holder->moved(100 * kKiB);
  };
  world.wait(2s, read);
  world.add(Use::input, 60 * kMiB).hold(Use::excused, 60 * kMiB);
  world.wait(100ms, read);
  CHECK(world.account->closed().connections > 1);
  CHECK_FALSE(quick.is_closed);
}

TEST_CASE("far beyond the ceiling, small connections stay if a large one has to go anyway") {
  AccountWorld world;
  const HoldingClient& idle = world.add(Use::standing, 4 * kKiB);
  world.wait(5s);
  const HoldingClient& large = world.add(Use::output, 200 * kMiB);
  world.wait(100ms);
  CHECK(large.is_closed);
  CHECK_FALSE(idle.is_closed);
}

TEST_CASE("beyond the ceiling, a short stall weighs more than a burst that waits for us") {
  AccountWorld world;
  const HoldingClient& burst = world.add(Use::input, 40 * kMiB).hold(Use::excused, 40 * kMiB);
  for (int i = 0; i < 20; ++i) world.add(Use::output, 4 * kMiB);
  world.wait(Account::kStallTime / 2);
  CHECK(world.account->closed().connections == 0);
  world.add(Use::standing, 10 * kMiB);
  world.wait(100ms);
  CHECK(world.account->total() <= 128 * kMiB);
  CHECK_FALSE(burst.is_closed);
}

TEST_CASE("near the ceiling, stalled readers pay although no response waits") {
  AccountWorld world;
  const HoldingClient& idle = world.add(Use::standing, 90 * kMiB);
  const HoldingClient& stalled = world.add(Use::output, 10 * kMiB);
  world.wait(4s);
  CHECK(stalled.is_closed);
  CHECK_FALSE(idle.is_closed);
}

TEST_CASE("anonymous clients pay before authenticated ones") {
  AccountWorld world;
  const HoldingClient& user = world.add(Use::output, 4 * kMiB);
  user.holder->set_authenticated();
  const HoldingClient& anonymous = world.add(Use::output, kMiB);
  world.wait(4s);
  world.account->reclaim(Use::output, kMiB);
  CHECK(anonymous.is_closed);
  CHECK_FALSE(user.is_closed);
}

}  // namespace
}  // namespace quorate::net
