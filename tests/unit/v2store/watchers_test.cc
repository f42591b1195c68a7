#include "server/v2store/watchers.h"

#include <bit>
#include <memory>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/unit/v2store/requests.h"

using namespace quorate;
using namespace quorate::v2store;

namespace {

// A watching client. It accepts `space` more events, then pauses.
struct Listener final : WatchPort {
  std::vector<std::string> told{};  // "set /a 4"
  std::size_t space = SIZE_MAX;
  bool is_lost = false;
  bool hangs_up = false;  // at the next event
  std::unique_ptr<Watch> watch{};

  bool on_event(const EventPtr& event) override {
    const std::string key = event->key.substr(kKeys.size());
    told.push_back(std::string{name_of(event->action)} + ' ' + key + ' ' +
                   std::to_string(event->index().value()));
    if (hangs_up) watch = nullptr;
    return --space > 0;
  }
  void on_lost() override {
    is_lost = true;
    watch = nullptr;
  }
};

using Told = std::vector<std::string>;

struct WatchedTree {
  StartedV2Store store{};
  std::vector<std::unique_ptr<Listener>> clients{};

  Listener& open(WatchRequest request) {
    request.key.insert(0, kKeys);
    clients.push_back(std::make_unique<Listener>());
    auto watch = store.watch(request, *clients.back());
    REQUIRE(watch.has_value());
    clients.back()->watch = std::move(*watch);
    clients.back()->watch->resume();
    return *clients.back();
  }
  std::string refusal(WatchRequest request) {
    Listener client;
    const auto watch = store.watch(request, client);
    REQUIRE(!watch.has_value());
    return text_of(watch.error());
  }
  std::size_t waiting() {
    const std::string json = store.statistics_json();
    return std::stoul(json.substr(json.rfind(':') + 1));
  }
};

}  // namespace

TEST_CASE("a watch for one event gets the next event of its node") {
  WatchedTree world;
  Listener& client = world.open({.key = "/a"});
  CHECK(client.watch->begun_at() == EventIndex{3});
  CHECK(world.waiting() == 1);
  world.store(set("/b"));
  world.store(set("/a/b"));
  world.store(erase("/a").recursive());
  world.store(set("/a"));
  CHECK(client.told == Told{"delete /a 6"});
  CHECK(world.waiting() == 0);
}

TEST_CASE("a recursive watch sees the nodes below it, except hidden ones") {
  WatchedTree world;
  Listener& above = world.open({.key = "/d", .is_recursive = true, .is_stream = true});
  Listener& root = world.open({.key = "", .is_recursive = true, .is_stream = true});
  Listener& hidden = world.open({.key = "/d/_h", .is_recursive = true, .is_stream = true});
  Listener& beside = world.open({.key = "/d/x", .is_stream = true});
  for (const char* key : {"/d/a", "/d/_h", "/d/_h/b", "/dog", "/d/x/y"}) {
    world.store(set(key));
    world.store(erase(key).recursive());
  }
  CHECK(above.told == Told{"set /d/a 4", "delete /d/a 5", "set /d/x/y 12", "delete /d/x/y 13"});
  CHECK(root.told.size() == 6);
  CHECK(hidden.told == Told{"set /d/_h 6", "delete /d/_h 7", "set /d/_h/b 8", "delete /d/_h/b 9"});
  CHECK(beside.told.empty());
}

TEST_CASE("the removal of a directory is reported to the watchers of its nodes") {
  WatchedTree world;
  for (const char* key : {"/d/x", "/d/_h/y"}) world.store(set(key));
  Listener& directory = world.open({.key = "/d", .is_stream = true});
  Listener& file = world.open({.key = "/d/x"});
  Listener& hidden = world.open({.key = "/d/_h/y"});
  Listener& missing = world.open({.key = "/d/z"});
  world.store(erase("/d").recursive());
  // etcd sends this event twice to the directory's watcher.
  CHECK(directory.told == Told{"delete /d 6"});
  CHECK(file.told == Told{"delete /d 6"});
  CHECK(hidden.told == Told{"delete /d 6"});
  CHECK(missing.told.empty());
}

TEST_CASE("a stream on a node gets one event for every kind of removal of that node") {
  WatchedTree world;
  Listener& client = world.open({.key = "/a", .is_stream = true});
  world.store(set("/a", "1"));
  world.store(compare_and_erase("/a").if_value("1"));
  world.store(set("/a", "1").ttl(1));
  world.store(expire(1));
  CHECK(client.told == Told{"set /a 4", "compareAndDelete /a 5", "set /a 6", "expire /a 7"});
}

TEST_CASE("a refresh is reported to no watcher, neither now nor later") {
  WatchedTree world;
  world.store(set("/t", "v").ttl(5));
  Listener& now = world.open({.key = "/t"});
  world.store(set("/t").refresh().ttl(5));
  Listener& later = world.open({.key = "/t", .since = EventIndex{5}});
  CHECK(now.told.empty());
  CHECK(later.told.empty());
  world.store(set("/t", "w"));
  CHECK(now.told == Told{"set /t 6"});
  CHECK(later.told == Told{"set /t 6"});
}

TEST_CASE("an index in the past is served from the history, by etcd's wider rules") {
  WatchedTree world;
  world.store(set("/d/_h"));
  world.store(erase("/d").recursive());
  world.store(set("/d/x"));
  // The history includes hidden nodes, and every key that begins with "/d" sees its removal.
  CHECK(world.open({.key = "", .is_recursive = true, .since = EventIndex{4}}).told ==
        Told{"set /d/_h 4"});
  CHECK(world.open({.key = "/dog", .since = EventIndex{4}}).told == Told{"delete /d 5"});
  CHECK(world.open({.key = "/d/x", .since = EventIndex{6}}).told == Told{"set /d/x 6"});
  CHECK(world.waiting() == 0);
}

TEST_CASE("a stream from the past goes on with new events") {
  WatchedTree world;
  for (const char* value : {"1", "2", "3"}) world.store(set("/a", value));
  Listener& client = world.open({.key = "/a", .is_stream = true, .since = EventIndex{5}});
  world.store(set("/a", "4"));
  CHECK(client.told == Told{"set /a 5", "set /a 6", "set /a 7"});
}

TEST_CASE("an index in the future waits for that event") {
  WatchedTree world;
  Listener& client = world.open({.key = "/a", .since = EventIndex{6}});
  for (const char* value : {"1", "2", "3"}) world.store(set("/a", value));
  CHECK(client.told == Told{"set /a 6"});
}

TEST_CASE("an index that the history has lost is refused") {
  WatchedTree world;
  for (int n = 0; n < 1000; ++n) world.store(set("/a"));
  CHECK(world.open({.key = "/a", .since = EventIndex{4}}).told == Told{"set /a 4"});
  CHECK(world.refusal({.key = "/a", .since = EventIndex{3}}) ==
        "401 The event in requested index is outdated and cleared "
        "(the requested history has been cleared [4/3]) [1003]");
}

TEST_CASE("a slow client gets the rest when it reads again, and ends if the rest is lost") {
  WatchedTree world;
  Listener& slow = world.open({.key = "/a", .is_stream = true});
  slow.space = 2;
  for (int n = 0; n < 500; ++n) world.store(set("/a"));
  CHECK(slow.told == Told{"set /a 4", "set /a 5"});
  slow.space = 1000;
  slow.watch->resume();
  CHECK(slow.told.size() == 500);
  CHECK(slow.told.back() == "set /a 503");

  slow.space = 1;
  for (int n = 0; n < 1001; ++n) world.store(set("/a"));
  CHECK(!slow.is_lost);
  world.store(set("/a"));
  slow.watch->resume();
  CHECK(slow.is_lost);
  CHECK(slow.told.size() == 501);
  CHECK(world.waiting() == 0);
}

TEST_CASE("a client may hang up while it receives an event") {
  WatchedTree world;
  Listener& first = world.open({.key = "/a", .is_stream = true});
  first.hangs_up = true;
  Listener& second = world.open({.key = "/a", .is_stream = true});
  world.store(set("/a"));
  CHECK(first.told.size() == 1);
  CHECK(second.told.size() == 1);
  CHECK(world.waiting() == 1);
}

TEST_CASE("watches are found on the path to a node, whatever other watches are near it") {
  // Try every subset of these watches.
  const std::vector<std::string> keys{"",       "/a",   "/a/b", "/a/b/a",  "/a/b/c", "/a/b/c/d",
                                      "/a/b-c", "/a-b", "/ab",  "/a/b/c-", "/a/a/z"};
  for (std::uint32_t chosen = 1; chosen < 1U << keys.size(); ++chosen) {
    WatchedTree world;
    for (std::size_t n = 0; n < keys.size(); ++n) {
      if ((chosen >> n & 1) == 0) continue;
      world.open({.key = keys[n], .is_recursive = true});
    }
    world.store(set("/a/b/c/d"));
    std::size_t told = 0;
    for (const auto& client : world.clients) told += client->told.size();
    const auto on_the_way = static_cast<std::size_t>(std::popcount(chosen & 0b110111U));
    REQUIRE(told == on_the_way);
  }
}
