// The effects of requests, and their responses. The texts were recorded from etcd 3.4.23.
#include "server/v2store/store.h"

#include <sstream>
#include <string>

#include <doctest/doctest.h>

#include "tests/unit/v2store/requests.h"

using namespace quorate;
using namespace quorate::v2store;

TEST_CASE("set makes a file, and makes it anew when it is there") {
  StartedV2Store store;
  CHECK(store(set("/a", "1")) ==
        R"({"action":"set","node":{"key":"/a","value":"1","modifiedIndex":4,"createdIndex":4}})");
  CHECK(store(set("/a", "2")) ==
        R"({"action":"set","node":{"key":"/a","value":"2","modifiedIndex":5,"createdIndex":5},)"
        R"("prevNode":{"key":"/a","value":"1","modifiedIndex":4,"createdIndex":4}})");
  CHECK(store(get("/a")) ==
        R"({"action":"get","node":{"key":"/a","value":"2","modifiedIndex":5,"createdIndex":5}})");
}

TEST_CASE("an empty value is shown, and a missing key is named up to its first missing part") {
  StartedV2Store store;
  CHECK(store(set("/a")) ==
        R"({"action":"set","node":{"key":"/a","value":"","modifiedIndex":4,"createdIndex":4}})");
  CHECK(store(get("/b/c/d")) == "100 Key not found (/b) [4]");
  CHECK(store(get("/a/c/d")) == "104 Not a directory (/a) [4]");
}

TEST_CASE("create refuses an existing node, and update refuses a missing one") {
  StartedV2Store store;
  CHECK(store(update("/a", "1")) == "100 Key not found (/a) [3]");
  CHECK(
      store(create("/a", "1")) ==
      R"({"action":"create","node":{"key":"/a","value":"1","modifiedIndex":4,"createdIndex":4}})");
  CHECK(store(create("/a", "1")) == "105 Key already exists (/a) [4]");
  CHECK(store(update("/a", "2")) ==
        R"({"action":"update","node":{"key":"/a","value":"2","modifiedIndex":5,"createdIndex":4},)"
        R"("prevNode":{"key":"/a","value":"1","modifiedIndex":4,"createdIndex":4}})");
}

TEST_CASE("compare-and-swap says which comparison failed") {
  StartedV2Store store;
  store(set("/a", "2"));
  CHECK(store(swap("/a", "3").if_value("x")) == "101 Compare failed ([x != 2]) [4]");
  CHECK(store(swap("/a", "3").if_index(1)) == "101 Compare failed ([1 != 4]) [4]");
  CHECK(store(swap("/a", "3").if_value("x").if_index(1)) ==
        "101 Compare failed ([x != 2] [1 != 4]) [4]");
  CHECK(store(swap("/a", "3").if_value("2").if_index(4)) ==
        R"({"action":"compareAndSwap",)"
        R"("node":{"key":"/a","value":"3","modifiedIndex":5,"createdIndex":4},)"
        R"("prevNode":{"key":"/a","value":"2","modifiedIndex":4,"createdIndex":4}})");
}

TEST_CASE("compare-and-delete removes only files") {
  StartedV2Store store;
  store(set("/d/a", "1"));
  CHECK(store(compare_and_erase("/d").if_index(4)) == "102 Not a file (/d) [4]");
  CHECK(store(compare_and_erase("/d/a").if_value("x")) == "101 Compare failed ([x != 1]) [4]");
  CHECK(store(compare_and_erase("/d/a").if_value("1")) ==
        R"({"action":"compareAndDelete","node":{"key":"/d/a","modifiedIndex":5,"createdIndex":4},)"
        R"("prevNode":{"key":"/d/a","value":"1","modifiedIndex":4,"createdIndex":4}})");
}

TEST_CASE("removing a directory needs dir, and removing its content needs recursive") {
  StartedV2Store store;
  store(set("/d/a", "1"));
  CHECK(store(erase("/d")) == "102 Not a file (/d) [4]");
  CHECK(store(erase("/d").directory()) == "108 Directory not empty (/d) [4]");
  CHECK(store(erase("/d").recursive()) ==
        R"({"action":"delete","node":{"key":"/d","dir":true,"modifiedIndex":5,"createdIndex":4},)"
        R"("prevNode":{"key":"/d","dir":true,"modifiedIndex":4,"createdIndex":4}})");
  CHECK(store(get("/d/a")) == "100 Key not found (/d) [5]");
  store(set("/e").directory());
  store(erase("/e").directory());
  CHECK(store(get("/e")) == "100 Key not found (/e) [7]");
}

TEST_CASE("an update of a directory returns a new index, which the directory does not keep") {
  StartedV2Store store;
  store(set("/d").directory());
  CHECK(store(set("/d").directory()) == "102 Not a file (/d) [4]");
  CHECK(store(update("/d", "1")) == "102 Not a file (/d) [4]");
  CHECK(store(update("/d")) ==
        R"({"action":"update","node":{"key":"/d","dir":true,"modifiedIndex":5,"createdIndex":4},)"
        R"("prevNode":{"key":"/d","dir":true,"modifiedIndex":4,"createdIndex":4}})");
  CHECK(store(get("/d")) ==
        R"({"action":"get","node":{"key":"/d","dir":true,"modifiedIndex":4,"createdIndex":4}})");
}

TEST_CASE("a directory set over a file takes its place") {
  StartedV2Store store;
  store(set("/a", "1"));
  CHECK(store(set("/a").directory()) ==
        R"({"action":"set","node":{"key":"/a","dir":true,"modifiedIndex":5,"createdIndex":5},)"
        R"("prevNode":{"key":"/a","value":"1","modifiedIndex":4,"createdIndex":4}})");
  store(set("/a/b", "2"));
  CHECK(store(get("/a/b")) ==
        R"({"action":"get","node":{"key":"/a/b","value":"2","modifiedIndex":6,"createdIndex":6}})");
}

TEST_CASE("nodes created in order are named by the index, 20 digits long") {
  StartedV2Store store;
  CHECK(store(create_in("/q", "job")) ==
        R"({"action":"create","node":{"key":"/q/00000000000000000004","value":"job",)"
        R"("modifiedIndex":4,"createdIndex":4}})");
  store(set("/other"));
  store(create_in("/q/", "job"));
  CHECK(store(get("/q/00000000000000000006")).find("job") != std::string::npos);
  CHECK(store(create_in("/other")) == "104 Not a directory (/other) [6]");
  CHECK(store(create_in("")).find("/00000000000000000007") != std::string::npos);
}

TEST_CASE("the root cannot be changed") {
  StartedV2Store store;
  for (const Command& command :
       {set(""), create(""), update(""), swap("").if_value("x"), erase("").recursive()}) {
    CHECK(store(command) == "107 Root is read only (/) [3]");
  }
  CHECK(store(compare_and_erase("").if_index(1)) == "102 Not a file () [3]");
  CHECK(store(get("")) == R"({"action":"get","node":{"dir":true}})");
}

TEST_CASE("a listing is sorted, goes as deep as asked, and leaves out hidden nodes") {
  StartedV2Store store;
  for (const char* key : {"/d/x", "/d/_h", "/d/s/y", "/d/_g/z", "/d/B"}) store(set(key, "1"));
  store(set("/d/only/_hidden"));
  CHECK(store(get("/d")) == R"({"action":"get","node":{"key":"/d","dir":true,"nodes":[)"
                            R"({"key":"/d/B","value":"1","modifiedIndex":8,"createdIndex":8},)"
                            R"({"key":"/d/only","dir":true,"modifiedIndex":9,"createdIndex":9},)"
                            R"({"key":"/d/s","dir":true,"modifiedIndex":6,"createdIndex":6},)"
                            R"({"key":"/d/x","value":"1","modifiedIndex":4,"createdIndex":4}],)"
                            R"("modifiedIndex":4,"createdIndex":4}})");
  const std::string all = store(get("/d").recursive());
  CHECK(all.find(R"({"key":"/d/s","dir":true,"nodes":[{"key":"/d/s/y","value":"1")") !=
        std::string::npos);
  CHECK(all.find("/_") == std::string::npos);
  CHECK(all.find(R"({"key":"/d/only","dir":true,"modifiedIndex")") != std::string::npos);
  CHECK(store(get("/d/_g")).find("/d/_g/z") != std::string::npos);
}

TEST_CASE("a response shows when a node ends and the seconds left, rounded up") {
  StartedV2Store store;
  CHECK(store(set("/t", "v").ttl(100)) ==
        R"({"action":"set","node":{"key":"/t","value":"v","expiration":"2026-01-01T00:01:40Z",)"
        R"("ttl":100,"modifiedIndex":4,"createdIndex":4}})");
  Request later = get("/t");
  later.time = at(40) + std::chrono::nanoseconds{1};
  CHECK(store(later).find(R"("ttl":60,)") != std::string::npos);
  CHECK(store(get("/t").now(100)).find("ttl") == std::string::npos);
  CHECK(store(get("/t").now(102)).find(R"("ttl":-2,)") != std::string::npos);
}

TEST_CASE("nodes end in the order of their times, a directory with all that is in it") {
  StartedV2Store store;
  store(set("/late", "l").ttl(20));
  store(create("/d").directory().ttl(10));
  store(set("/d/x", "1").ttl(15));
  store(set("/first", "f").ttl(5));
  store(set("/stays", "s"));
  CHECK(store.next_expiry() == at(5));
  CHECK(!store.expiry_due(at(4)));
  store(expire(4));
  CHECK(store.index() == EventIndex{8});
  CHECK(store.expiry_due(at(17)) == at(17));
  CHECK(store.expiry_due(at(17), 1) == at(5));
  store(expire(17));
  CHECK(store.index() == EventIndex{10});
  CHECK(store(get("/first")) == "100 Key not found (/first) [10]");
  CHECK(store(get("/d")) == "100 Key not found (/d) [10]");
  CHECK(store(get("/late")).find(R"("value":"l")") != std::string::npos);
  const Changes changes = store.take_changes();
  CHECK(text_of(*changes.events.back()) ==
        R"({"action":"expire","node":{"key":"/d","dir":true,"modifiedIndex":10,"createdIndex":5},)"
        R"("prevNode":{"key":"/d","dir":true,"expiration":"2026-01-01T00:00:10Z","ttl":-7,)"
        R"("modifiedIndex":5,"createdIndex":5}})");
}

TEST_CASE("a write without a TTL makes a node permanent") {
  for (const Command& command :
       {set("/a", "2"), update("/a", "2"), swap("/a", "2").if_value("1")}) {
    StartedV2Store store;
    store(set("/a", "1").ttl(5));
    store(command);
    CHECK(!store.next_expiry());
  }
}

TEST_CASE("an absurd time is forgiven for a new node and taken literally for an old one") {
  StartedV2Store store;
  Request spoilt = set("/a", "1");
  spoilt.expires = Clock::Wall{std::chrono::seconds{-1'000'000}};
  store(spoilt);
  CHECK(!store.next_expiry());
  spoilt.operation = Operation::update;
  store(spoilt);
  CHECK(store.next_expiry() == spoilt.expires);
  CHECK(store(get("/a")).find(R"("expiration":"1969-12-20T10:13:20Z")") != std::string::npos);
  store(expire(0));
  CHECK(store(get("/a")) == "100 Key not found (/a) [6]");
}

TEST_CASE("a refresh keeps the value and sets the TTL") {
  StartedV2Store store;
  CHECK(store(set("/t").refresh().ttl(5)) == "100 Key not found (/t) [3]");
  store(set("/t", "v").ttl(100));
  for (const Command& command : {set("/t").refresh().ttl(200), update("/t").refresh().ttl(200),
                                 swap("/t").if_value("v").refresh().ttl(200)}) {
    const std::string text = store(command);
    CHECK(text.find(R"("node":{"key":"/t","value":"v","expiration":"2026-01-01T00:03:20Z")") !=
          std::string::npos);
  }
  CHECK(store(create("/new", "x").refresh().ttl(5)).find(R"("value":"x")") != std::string::npos);
}

TEST_CASE("a key may hold any bytes, and its value too") {
  StartedV2Store store;
  const std::string bytes{"a\0b\xff", 4};
  store(set("/" + bytes, bytes));
  CHECK(
      store(get("/" + bytes)) ==
      "{\"action\":\"get\",\"node\":{\"key\":\"/a\\u0000b\\ufffd\",\"value\":\"a\\u0000b\\ufffd\","
      "\"modifiedIndex\":4,\"createdIndex\":4}}");
  CHECK(store(swap("/" + bytes, "2").if_value("a")).starts_with("101"));
  CHECK(store(swap("/" + bytes, "2").if_value(bytes)).starts_with("{"));
}

TEST_CASE("the statistics count as etcd does, some failures as success") {
  StartedV2Store store;
  store(set("/a", "1"));
  store(get("/a"));
  store(get("/b"));
  store(create("/a/b"));  // below a file: counts twice
  store(update(""));
  store(update("/b"));
  store(swap("/a").if_value("x"));
  store(compare_and_erase("/a").if_value("x"));
  store(erase(""));
  store(set("/t").ttl(1));
  store(expire(1));
  CHECK(store.statistics_json() ==
        R"({"getsSuccess":1,"getsFail":1,"setsSuccess":4,"setsFail":1,"deleteSuccess":1,)"
        R"("deleteFail":0,"updateSuccess":1,"updateFail":1,"createSuccess":1,"createFail":1,)"
        R"("compareAndSwapSuccess":0,"compareAndSwapFail":1,"compareAndDeleteSuccess":1,)"
        R"("compareAndDeleteFail":0,"expireCount":1,"watchers":0})");
}

TEST_CASE("a dump shows the store's counts in one line") {
  StartedV2Store store;
  store(set("/a").ttl(1));
  std::ostringstream out;
  store.dump(out);
  CHECK(out.str() == "v2 store: index=4 nodes=8 expiring=1 history=4 watchers=0\n");
}

TEST_CASE("the length of a response is estimated before it is made, to within its fields") {
  StartedV2Store store;
  const std::string directory = "/" + std::string(3000, 'd');
  for (const char* name : {"/a", "/b/c", "/b/d", "/_hidden"}) {
    store(set(directory + name, std::string(10'000, 'v')));
  }
  const auto check_guess = [](std::size_t guess, const std::string& text) {
    CHECK(guess > text.size());
    CHECK(guess < text.size() + 1000);
  };
  for (const std::string& key : {directory, directory + "/b", directory + "/_hidden"}) {
    for (const Listing listing : {Listing::children, Listing::everything_below}) {
      const Node& node = *store.get("/1" + key).value();
      std::string text;
      append_get_event(node, listing, {}, kKeys, text);
      check_guess(text_bytes(node, listing), text);
    }
  }
  const EventPtr event = store.apply(set(directory + "/a", "new")).value().event;
  check_guess(text_bytes(*event), text_of(*event));
}
