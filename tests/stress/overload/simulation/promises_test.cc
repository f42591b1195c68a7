// The five promises of server/net/memory_policy.h, on a fake clock.
#include <algorithm>
#include <deque>
#include <vector>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/stress/overload/simulation/client.h"
#include "tests/stress/overload/simulation/member.h"
#include "tests/unit/common/test_seed.h"

namespace quorate::overload {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kMB = 1'000'000;
constexpr std::size_t kMbit = kMB / 8;

bool stalls(const Group& group) {
  return group.pause == kForEver || group.withholds_window;
}

// Every run checks promises 1, 2, 3 and 5. Promise 4 has its own cases.
class World {
 public:
  explicit World(std::size_t mebibytes, std::uint64_t seed = 0)
      : memory_{mebibytes * kMiB}, is_punctual_{seed == 0}, rng_{seed}, member_{memory_} {
    limits_.stream_window_bytes =
        mebibytes < 256 ? 8192 : static_cast<std::uint32_t>(memory_ / 4096);
    for (const char* path : {"/", "/list"})
      add({.path = path, .bytes = 4000, .rounds = 50, .delay = 100ms});
  }
  const Outcome& add(const Group& group) { return groups_.emplace_back(group).outcome; }
  [[nodiscard]] std::size_t open_connections() const { return open_; }
  [[nodiscard]] std::uint64_t shed_count() { return member_.account()->closed().connections; }

  void run() {
    const auto is_over = [](const Client& each) {
      return each.is_done() || stalls(each.group) || each.group.path == "/watch";
    };
    while (now_ < 15min && !(now_ > 1s && std::ranges::all_of(clients_, is_over))) tick();
    CHECK_MESSAGE(peak_ <= memory_, "promise 1");
    for (const Group& group : groups_) check(group);
    clients_.clear();
    for (std::size_t use = 0; use < net::kUses; ++use) {
      CHECK(member_.account()->bytes(static_cast<net::Use>(use)) == 0);
    }
  }

 private:
  static constexpr Time kLateMax = 2s;

  void check(const Group& group) const {
    const Outcome& got = group.outcome;
    INFO(group.connections, " x ", group.streams, " ", group.path, " of ", group.bytes, ", peak ",
         peak_ / kMiB);
    if (&group == &groups_[0] || &group == &groups_[1]) {
      CHECK_MESSAGE(got.served == group.rounds, "promise 2");
      CHECK_MESSAGE(got.longest <= 300ms + (is_punctual_ ? 0ms : kLateMax), "promise 2");
    }
    if (stalls(group)) return;
    // Flow control can hold all but the bodies that pass no gate.
    if (group.path != "/watch" || group.bytes == 0) CHECK_MESSAGE(got.cut == 0, "promise 3");
    if (group.path == "/watch") return;
    CHECK_MESSAGE(got.served + got.refused + got.cut == got.asked, "promise 5");
    if (got.refused > 0) CHECK_MESSAGE(got.longest >= kWaitTimeout, "promise 5");
  }

  void tick() {
    for (Group& group : groups_) {
      // A hundred connect in each tick.
      const auto first =
          static_cast<std::size_t>((now_ - group.start) / net::TimerWheel::kTick) * 100;
      for (auto n = first; now_ >= group.start && n < std::min(first + 100, group.connections);
           ++n) {
        if (member_.account()->accepts_clients())
          clients_.emplace_back(group, member_, limits_, timers_);
      }
    }
    now_ += net::TimerWheel::kTick;
    if (!is_punctual_ && now_ > late_until_ + 1s && rng_.chance(1, 1000)) {
      late_until_ = now_ + Time{rng_.between(0, kLateMax.count())};
    }
    const bool is_late = now_ < late_until_;  // the connection thread
    if (!is_late) timers_.advance(1);
    open_ = 0;
    for (Client& client : clients_) {
      client.run_client(now_);
      if (!is_late) client.run_server();
      if (client.is_open()) ++open_;
    }
    peak_ = std::max(peak_, member_.tick(open_));
  }

  std::size_t memory_;
  bool is_punctual_;
  Rng rng_;
  net::Limits limits_;
  net::TimerWheel timers_;
  Member member_;
  std::deque<Group> groups_;
  std::deque<Client> clients_;
  Time now_{};
  Time late_until_{};
  std::size_t open_ = 0;
  std::size_t peak_ = 0;
};

Group draw_group(Rng& rng) {
  const auto pick = [&](const std::vector<std::size_t>& all) { return all[rng.below(all.size())]; };
  Group group{.path = rng.chance(1, 2) ? "/" : "/list", .start = rng.between(0, 500) * 10ms};
  group.bytes = pick({100'000, kMB, group.path == "/" ? kMB : 5 * kMB});
  const std::size_t requests = std::min<std::size_t>(pick({20, 100}) * kMB / group.bytes, 300);
  group.streams = std::min(requests, pick({1, 1, 20, 300}));
  group.connections = requests / group.streams;
  group.rate = pick({50, 100, 1000}) * kMbit;
  group.delay = Time{pick({0, 20, 150})};
  switch (rng.below(8)) {
    case 0:
      return {.path = "/watch", .connections = 500, .start = group.start};
    case 1:
      return {.path = "/snapshot", .bytes = 20 * kMB, .pause_after = 5 * kMB, .pause = 5s};
    case 2:
      group.pause_after = group.bytes * group.streams / 3;
      group.pause = rng.between(1, 5) * 1s;
      break;
    case 3:
    case 4:
      group.pause_after = pick({17'000, group.bytes / 2});
      group.pause = kForEver;
      group.withholds_window = group.path == "/list" && rng.chance(1, 2);
      break;
    default:
      break;
  }
  return group;
}

TEST_CASE("random crowds break no promise") {
  for (const std::uint64_t seed : test_seeds(12)) {
    CAPTURE(seed);  // QUORATE_SEED=... repeats it
    Rng rng{seed};
    World world{std::size_t{128} << (seed % 3), seed};
    for (auto count = rng.between(2, 5); count > 0; --count) {
      Group group = draw_group(rng);
      group.has_watch = count % 2 == 0;
      world.add(group);
    }
    world.run();
  }
}

TEST_CASE("a paused backup stays while lists queue, because to end it would not help") {
  for (const Time pause : {5s, 20s}) {
    World world{256};
    world.add({.path = "/snapshot", .bytes = 12 * kMB, .pause_after = 5 * kMB, .pause = pause});
    const Outcome& lists = world.add(
        {.path = "/list", .bytes = 10 * kMB, .connections = 10, .rounds = 2, .rate = 100 * kMbit});
    world.run();
    CHECK(lists.served == 20);
  }
}

TEST_CASE("a burst of puts over a narrow link is served") {
  for (const std::size_t rate : {10 * kMbit, 50 * kMbit}) {
    World world{256};
    const Outcome& puts = world.add(
        {.path = "/", .bytes = kMB, .connections = 3, .streams = 48, .rate = rate, .delay = 100ms});
    world.run();
    CHECK(puts.served == 144);
  }
}

TEST_CASE("idle watchers stay, and those that do not fit are not accepted") {
  for (const std::size_t mebibytes : {256u, 128u}) {
    World world{mebibytes};
    world.add({.path = "/watch", .connections = 6000});
    world.run();
    CHECK((world.open_connections() > 6000) == (mebibytes == 256));
  }
}

TEST_CASE("stalled transfers are ended only for another client that waits") {
  for (const char* path : {"/", "/list"}) {
    for (const bool is_awaited : {false, true}) {
      World world{128};
      const std::size_t bytes = path == std::string_view{"/"} ? 5 * kMB : 28 * kMB;
      world.add({.path = path,
                 .bytes = bytes,
                 .streams = 2,
                 .pause_after = kMB,
                 .pause = kForEver,
                 .withholds_window = true});
      const Outcome& other =
          world.add({.path = path, .bytes = is_awaited ? bytes : 100'000, .start = 10s});
      world.run();
      CHECK((world.shed_count() > 0) == is_awaited);
      CHECK(other.served == 1);
    }
  }
}

TEST_CASE("an unread stream is ended without its connection, unless its client is paused") {
  for (const bool pings : {true, false}) {
    World world{128};
    const Outcome& unread =
        world.add({.path = "/list", .bytes = 28 * kMB, .withholds_window = true, .pings = pings});
    world.add({.path = "/list", .bytes = 28 * kMB, .start = 1s});
    world.run();
    CHECK(unread.cut == 1);
    CHECK(world.open_connections() == (pings ? 4 : 3));
  }
}

TEST_CASE("a later client passes a slow crowd, whose own waits end with an error") {
  for (const char* path : {"/", "/list"}) {
    World world{128};
    const Outcome& crowd = world.add(
        {.path = path, .bytes = kMB, .connections = 60, .rate = 60 * std::size_t{10'000}});
    const Outcome& later = world.add({.path = path, .bytes = kMB, .rounds = 20, .start = 5s});
    world.run();
    CHECK(later.longest < 1s);
    CHECK(crowd.refused > 0);
  }
}

TEST_CASE("a burst that arrives amid stalled uploads does not wait for each of them") {
  World world{128};
  const Group stalled{
      .path = "/", .bytes = kMB, .connections = 100, .pause_after = 17'000, .pause = kForEver};
  world.add(stalled);
  const Outcome& burst = world.add({.path = "/", .bytes = kMB, .streams = 10});
  world.add(stalled);
  world.run();
  CHECK(burst.served == 10);
  CHECK(burst.longest < 20s);
}

TEST_CASE("crowds of stalled uploads do not starve a somewhat larger one") {
  World world{128};
  for (const Time start : {0s, 2s, 4s, 6s}) {
    world.add({.path = "/",
               .bytes = 2 * kMB,
               .connections = 40,
               .start = start,
               .pause_after = 17'000,
               .pause = kForEver});
  }
  const Outcome& put = world.add({.path = "/", .bytes = 2'800'000, .rounds = 3, .start = 5s});
  world.run();
  CHECK(put.served == 3);
  CHECK(put.longest < 20s);
}

TEST_CASE("near the memory limit, the holders pay for what no budget holds") {
  World world{128};
  const Outcome& flood = world.add({.path = "/watch", .bytes = kMB, .connections = 200});
  world.add({.path = "/watch", .connections = 100});
  world.add({.path = "/list", .bytes = 200'000, .rounds = 100});
  world.run();
  CHECK(flood.cut > 0);
}

TEST_CASE("near the memory limit, watchers that do not read pay before a larger, paused backup") {
  for (const bool has_watch : {false, true}) {
    World world{128};
    const Outcome& backup = world.add({.path = "/snapshot",
                                       .bytes = 3 * kMB,
                                       .pause_after = kMB,
                                       .pause = 5s,
                                       .has_watch = has_watch});
    const Outcome& watchers =
        world.add({.path = "/events", .bytes = 4000, .connections = 600, .withholds_window = true});
    const Outcome& list = world.add({.path = "/list",
                                     .bytes = 10 * kMB,
                                     .pause_after = kMB,
                                     .pause = 4s,
                                     .has_watch = has_watch});
    world.run();
    CHECK(watchers.cut > 0);
    CHECK(backup.served == 1);
    CHECK(list.served == 1);
  }
}

}  // namespace
}  // namespace quorate::overload
