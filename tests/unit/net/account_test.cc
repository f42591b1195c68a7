#include "server/net/account.h"

#include <deque>

#include <doctest/doctest.h>

#include "tests/unit/net/holding_client.h"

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
  // The rest of the member takes this much.
  void measure(std::size_t bytes) {
    account->measured(bytes + account->total());
    account->end_turn(now);
  }
  void wait(std::chrono::milliseconds time) {
    for (const auto end = now + time; now < end;) account->end_turn(now += 100ms);
  }

  std::shared_ptr<Account> account = std::make_shared<Account>(64 * kMiB, 256 * kMiB);
  std::deque<HoldingClient> clients;
  std::chrono::milliseconds now{};
};

TEST_CASE("a charge counts for its connection and for the account, until it is gone") {
  AccountWorld world;
  const HoldingClient& client = world.add(Use::input, 8 * kKiB).hold(Use::uploading, 60 * kKiB);
  world.add(Use::output, 4 * kKiB + 1);
  CHECK(client.holder->total() == 8 * kKiB);
  CHECK(world.account->total() == 12 * kKiB);
  world.clients.clear();
  CHECK(world.account->total() == 0);
}

TEST_CASE("the largest stalled transfers end, anonymous ones first, and no more than needed") {
  AccountWorld world;
  const HoldingClient& small = world.add(Use::stalled_output, kMiB);
  const HoldingClient& large = world.add(Use::stalled_output, 8 * kMiB);
  const HoldingClient& root = world.add(Use::stalled_output, 9 * kMiB);
  const HoldingClient& moving = world.add(Use::output, 20 * kMiB);
  root.holder->set_authenticated();
  world.account->end_stalled(Use::stalled_output, kMiB);
  CHECK(large.is_closed);
  CHECK_FALSE(small.is_closed);
  CHECK_FALSE(root.is_closed);
  world.account->end_stalled(Use::stalled_output, 100 * kMiB);
  CHECK(root.is_closed);
  CHECK_FALSE(moving.is_closed);
}

TEST_CASE("stalled watchers end before a backup, but not before a much larger response") {
  AccountWorld world;
  const HoldingClient& backup = world.add(Use::stalled_output, 512 * kKiB);
  const HoldingClient& watcher = world.add(Use::stalled_output, 256 * kKiB);
  world.add(Use::stalled_output, 10 * kMiB);
  watcher.holder->set_only_watching(true);
  world.account->end_stalled(Use::stalled_output, kKiB);
  CHECK_FALSE(watcher.is_closed);
  world.account->end_stalled(Use::stalled_output, kKiB);
  CHECK(watcher.is_closed);
  CHECK_FALSE(backup.is_closed);
}

TEST_CASE("a budget beyond the memory would let nobody wait") {
  CHECK(Account{2048 * kMiB, 256 * kMiB}.limit() == 256 * kMiB);
}

TEST_CASE("measured memory decides who is closed, not the charges") {
  AccountWorld world;
  const HoldingClient& client = world.add(Use::standing, 300 * kMiB);
  world.account->measured(100 * kMiB);
  world.wait(10s);
  CHECK_FALSE(client.is_closed);
  world.account->measured(230 * kMiB);
  world.wait(100ms);
  CHECK(client.is_closed);
}

TEST_CASE("a response that was measured while it was built does not count twice") {
  AccountWorld world;
  std::size_t process = 172 * kMiB;
  world.account->confirm_with([&] { return process; });
  world.account->measured(process);
  const HoldingClient& client = world.add(Use::output, 140 * kMiB);
  world.wait(1s);
  CHECK_FALSE(client.is_closed);
  world.account->measured(process = 250 * kMiB);
  world.wait(100ms);
  CHECK(client.is_closed);
}

TEST_CASE("clients keep a quarter of the memory, however much the store takes") {
  AccountWorld world;
  const HoldingClient& client = world.add(Use::output, 60 * kMiB);
  world.measure(190 * kMiB);
  CHECK_FALSE(client.is_closed);
  CHECK(world.account->accepts_clients());
}

TEST_CASE("near the limit, an idle holder pays before a larger one that works, and only once") {
  AccountWorld world;
  HoldingClient& idle = world.add(Use::output, 20 * kMiB);
  idle.holder->set_only_watching(true);
  idle.frees_at_once = false;
  const HoldingClient& watcher = world.add(Use::connection, 24 * kKiB);
  world.wait(1s);
  const HoldingClient& working = world.add(Use::output, 100 * kMiB);
  world.now += 10s;  // a pause of the server
  world.measure(110 * kMiB);
  world.wait(1s);
  CHECK(idle.is_closed);
  CHECK_FALSE(working.is_closed);
  world.measure(140 * kMiB);
  CHECK(working.is_closed);
  CHECK_FALSE(watcher.is_closed);
}

TEST_CASE("a paused transfer pays only in the last half of the margin, a complete write later") {
  AccountWorld world;
  const HoldingClient& paused = world.add(Use::output, 30 * kMiB);
  const HoldingClient& write =
      world.add(Use::input, 70 * kMiB).hold(Use::uploading, 70 * kMiB).hold(Use::committing, kMiB);
  world.measure(130 * kMiB);
  world.wait(5s);
  CHECK_FALSE(paused.is_closed);
  world.measure(145 * kMiB);
  CHECK(paused.is_closed);
  CHECK_FALSE(write.is_closed);
}

TEST_CASE("near the limit, a small buffer pays only once it has stalled") {
  AccountWorld world;
  const HoldingClient& small = world.add(Use::input, 8 * kKiB);
  const HoldingClient& watcher = world.add(Use::connection, 24 * kKiB);
  world.add(Use::input, 100 * kMiB).hold(Use::committing, kMiB);
  world.measure(130 * kMiB);
  world.wait(5s);
  CHECK_FALSE(small.is_closed);
  world.wait(5s);
  CHECK(small.is_closed);
  CHECK_FALSE(watcher.is_closed);
}

}  // namespace
}  // namespace quorate::net
