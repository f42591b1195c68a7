// Revisions that make watchers fall behind, however fast their clients read.
#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/unit/watch/desk.h"

using namespace quorate;
using namespace quorate::watch;

namespace {

// One stream with a watcher for each of 20 ranges. Each watcher's events fill the stream.
struct SharedStream {
  static constexpr std::size_t kRanges = 20;
  static constexpr std::size_t kKeys = 10 * kRanges;

  static Config small() {
    Config config;
    config.revision_rows_max = 100;
    config.slice.rows_max = 10;
    config.stream_bytes_max = 100;
    return config;
  }

  explicit SharedStream(const Config& config = small()) : desk{config} {
    change_all("v");
    for (char range = 'a'; range < 'a' + char{kRanges}; ++range) {
      client.create({.key = {range}, .range_end = {range, '~'}, .wants_previous = true});
    }
    (void)client.told();
  }

  void change_all(const std::optional<std::string>& value) {
    std::vector<Change> changes;
    for (std::size_t i = 0; i < kKeys; ++i) {
      changes.push_back({static_cast<char>('a' + i / 10) + std::to_string(i), value});
    }
    desk.apply(changes);
  }

  // The events that the client has got with their previous rows.
  std::size_t whole_events() {
    desk.flush();
    std::size_t count = 0;
    for (const Response& response : client.port.take()) {
      CHECK_FALSE(response.canceled());
      for (const auto& event : response.events()) count += event.has_prev_kv() ? 1U : 0U;
    }
    return count;
  }

  Desk desk;
  Client client{desk};
};

}  // namespace

TEST_CASE("a large revision takes many turns, and a compaction does not overtake its watchers") {
  Config config;
  config.revision_rows_max = 100;
  config.slice.rows_max = 10;
  Desk desk{config};
  Client client{desk};
  client.create({.key = "k", .range_end = "l"});
  (void)client.told();
  std::vector<Change> changes;
  for (int i = 0; i < 200; ++i) changes.push_back({"k" + std::to_string(i), "v"});
  desk.apply(changes);
  desk.apply({{"k", "later"}});
  desk.store.compact(desk.store.revision());
  for (int turn = 0; turn < 19; ++turn) REQUIRE(desk.hub.flush());
  CHECK(desk.hub.events_sent() == 0);
  CHECK(client.told().size() == 2);
  CHECK(desk.hub.events_sent() == 201);
}

TEST_CASE("a compaction waits for the watchers that the server has made fall behind") {
  Config config = SharedStream::small();
  config.ring_bytes_max = 0;
  SUBCASE("too many rows") {}
  SUBCASE("too many matches") {
    config.revision_rows_max = 1000;
    config.matches_max = 50;
  }
  SUBCASE("too many bytes for one turn") {
    config.revision_rows_max = 1000;
  }
  SharedStream shared{config};
  Desk& desk = shared.desk;
  Client other{desk};
  other.create({.key = "z"});
  (void)other.told();
  shared.change_all("w");
  desk.apply({put("z", "1")});
  shared.change_all(std::nullopt);
  desk.apply({put("z", "2")});
  desk.apply({put("z", "3")});
  desk.store.begin_compaction(desk.store.revision());
  CHECK(shared.whole_events() == 2 * SharedStream::kKeys);
  int events = 0;
  for (const Response& response : other.port.take()) events += response.events_size();
  CHECK(events == 3);
  CHECK(desk.store.dropped() == desk.store.compacted());
}

TEST_CASE_FIXTURE(SharedStream, "a compaction waits for a slow disk, however long it takes") {
  desk.store.is_slow = true;
  change_all(std::nullopt);
  desk.flush();
  desk.clock.advance(std::chrono::hours{1});
  CHECK(desk.hub.needs_history(desk.store.revision()));
  CHECK_FALSE(desk.hub.needs_history(desk.store.revision().prev()));
}

TEST_CASE_FIXTURE(SharedStream, "a slow client delays compactions only for a short time in all") {
  client.port.on_send = [&] { client.port.is_stalled = true; };
  change_all(std::nullopt);
  for (int pause = 0; pause < 3; ++pause) {
    client.reads_again();
    desk.flush();
    CHECK(desk.hub.needs_history(desk.store.revision()));
    desk.clock.advance(Config{}.client_delay_max / 3);
  }
  CHECK_FALSE(desk.hub.needs_history(desk.store.revision()));

  client.port.on_send = nullptr;
  client.reads_again();
  CHECK(whole_events() == kKeys);
  change_all("again");
  CHECK(desk.hub.needs_history(desk.store.revision()));
}

TEST_CASE_FIXTURE(SharedStream,
                  "a watch from the past neither delays a compaction nor sees behind it") {
  change_all("w");
  desk.apply({put("a0", "x")});
  desk.store.begin_compaction(desk.store.revision());
  Client late{desk};
  late.create({.key = "a0", .start = Revision{3}});
  late.create({.key = "a0", .start = Revision{4}, .wants_previous = true});
  CHECK(late.told() == std::vector<std::string>{"id=0 rev=4 created",
                                                "id=0 rev=0 canceled compact=4",
                                                "id=1 rev=4 created", "id=1 rev=4 put(a0=x@4 v3)"});
  late.create({.key = "a0", .start = Revision{4}});
  CHECK_FALSE(desk.hub.needs_history(Revision{4}));
}

TEST_CASE_FIXTURE(SharedStream,
                  "a large revision is encoded once, however many watchers share a stream") {
  client.port.on_send = [&] { client.port.is_stalled = true; };
  const auto read_slowly = [&] {
    std::size_t events = 0;
    do {
      client.reads_again();
      events += whole_events();
    } while (client.port.is_stalled);
    CHECK(desk.hub.stats().slow_watchers == 0);
    return events;
  };
  change_all("w");
  CHECK(read_slowly() == kKeys);
  CHECK(desk.store.reads == 0);
  CHECK(desk.store.rows_fetched == kKeys);

  // Watchers that wait at one large revision go through the next one together.
  change_all("x");
  change_all(std::nullopt);
  CHECK(read_slowly() == 2 * kKeys);
  CHECK(desk.store.reads <= 2);
}

TEST_CASE_FIXTURE(SharedStream,
                  "a stalled stream gives up a large revision, and reads it again later") {
  client.port.is_stalled = true;
  change_all(std::nullopt);
  desk.flush();
  client.stream->cancel(0);
  std::size_t reads = 0;
  SUBCASE("after a short stall") {}
  SUBCASE("after a long stall") {
    desk.clock.advance(Config{}.held_max);
    reads = 1;
  }
  SUBCASE("when memory is short") {
    client.port.is_memory_short = true;
    reads = 1;
  }
  desk.flush();
  client.reads_again();
  desk.flush();
  CHECK(desk.hub.events_sent() == kKeys - 10);
  CHECK(desk.store.reads == reads);
}
