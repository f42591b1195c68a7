#include "server/v2store/document/document.h"

#include <sstream>
#include <string>

#include <doctest/doctest.h>

#include "tests/unit/v2store/requests.h"

using namespace quorate;
using namespace quorate::v2store;

namespace {

std::string saved(const Store& store) {
  std::string out;
  save_document(store, [&](std::string_view chunk) { out += chunk; });
  return out;
}

std::string error_of(std::string_view document) {
  Store store;
  const Status loaded = load_document(document, store);
  return loaded ? "" : loaded.error().message;
}

}  // namespace

TEST_CASE("a document has etcd's form") {
  Store store;
  Request first = set("/a", "<1>").ttl(10);
  REQUIRE(store.apply(first).has_value());
  REQUIRE(store.apply(set("/a").refresh().ttl(20)).has_value());
  std::string nulls;
  for (int n = 2; n < 1000; ++n) nulls += ",null";
  CHECK(saved(store) ==
        R"({"Root":{"Path":"/","CreatedIndex":0,"ModifiedIndex":0,)"
        R"("ExpireTime":"0001-01-01T00:00:00Z","Value":"","Children":{)"
        R"("0":{"Path":"/0","CreatedIndex":0,"ModifiedIndex":0,)"
        R"("ExpireTime":"0001-01-01T00:00:00Z","Value":"","Children":{}},)"
        R"("1":{"Path":"/1","CreatedIndex":0,"ModifiedIndex":0,)"
        R"("ExpireTime":"0001-01-01T00:00:00Z","Value":"","Children":{)"
        R"("a":{"Path":"/1/a","CreatedIndex":2,"ModifiedIndex":2,)"
        R"("ExpireTime":"2026-01-01T00:00:20Z","Value":"\u003c1\u003e","Children":null}}}}},)"
        R"("WatcherHub":{"EventHistory":{"Queue":{"Events":[)"
        R"({"action":"set","node":{"key":"/1/a","value":"\u003c1\u003e",)"
        R"("expiration":"2026-01-01T00:00:10Z","ttl":10,"modifiedIndex":1,"createdIndex":1}},)"
        R"({"action":"set","node":{"key":"/1/a","value":"\u003c1\u003e",)"
        R"("expiration":"2026-01-01T00:00:20Z","ttl":20,"modifiedIndex":2,"createdIndex":2},)"
        R"("prevNode":{"key":"/1/a","value":"\u003c1\u003e",)"
        R"("expiration":"2026-01-01T00:00:10Z","ttl":10,"modifiedIndex":1,"createdIndex":1},)"
        R"("refresh":true})" +
            nulls +
            R"(],"Size":2,"Front":0,"Back":2,"Capacity":1000},"StartIndex":1,"LastIndex":2}},)"
            R"("CurrentIndex":2,"Stats":{"getsSuccess":0,"getsFail":0,"setsSuccess":2,)"
            R"("setsFail":0,"deleteSuccess":0,"deleteFail":0,"updateSuccess":0,"updateFail":0,)"
            R"("createSuccess":0,"createFail":0,"compareAndSwapSuccess":0,)"
            R"("compareAndSwapFail":0,"compareAndDeleteSuccess":0,"compareAndDeleteFail":0,)"
            R"("expireCount":0,"watchers":0},"CurrentVersion":2})");
}

TEST_CASE("a v2 store loaded from a document is the same, whatever bytes are in it") {
  StartedV2Store store;
  const std::string bytes{"\0\xff\xed\xa0\x80", 5};
  store(set("/" + bytes + "/\xfe", bytes));
  store(set("/" + bytes + "/\xfd", "2"));
  store(set("/a-b/_h", "3").ttl(77));
  store(create("/a/b").directory().ttl(5));
  store(set("/a-b/_h").refresh().ttl(99));
  store(erase("/a").recursive());
  const std::string document = saved(store);

  StartedV2Store loaded;
  std::istringstream in{document};
  REQUIRE(load_document(in, loaded).has_value());
  const auto nodes = [](const std::string& text) { return text.substr(0, text.find("Watcher")); };
  CHECK(nodes(saved(loaded)) == nodes(document));
  CHECK(loaded.history().size() == 9);
  CHECK(*loaded.history().at(EventIndex{8}) == *store.history().at(EventIndex{8}));
  CHECK(loaded.next_expiry() == at(99));
  CHECK(loaded(swap("/" + bytes + "/\xfe", "x").if_value(bytes)).starts_with("{"));
  CHECK(loaded(get("/" + bytes + "/\xfd")).find(R"("value":"2")") != std::string::npos);
}

TEST_CASE("a long history wraps around and keeps its order") {
  StartedV2Store store;
  for (int n = 0; n < 1100; ++n) store(set("/a", std::to_string(n)));
  std::string document = saved(store);
  StartedV2Store loaded;
  REQUIRE(load_document(document, loaded).has_value());
  CHECK(loaded.history().size() == 1000);
  const bool is_same = saved(loaded) == document;
  CHECK(is_same);
  // etcd's ring of events may start at any position. Move the last event to the front.
  const std::size_t last = document.rfind(R"(,{"action")");
  const std::size_t end = document.find("],\"Size\"");
  const std::string event = document.substr(last + 1, end - last - 1);
  document.erase(last, end - last);
  document.insert(document.find(R"({"action")"), event + ',');
  StartedV2Store turned;
  REQUIRE(load_document(document, turned).has_value());
  const bool is_same_again = saved(turned) == saved(loaded);
  CHECK(is_same_again);
}

TEST_CASE("the shortest document that etcd accepts is enough") {
  StartedV2Store store;
  const std::string_view document =
      R"({"Root":{"Path":"/","Children":{"1":{"Path":"/1","Children":{"a":)"
      R"({"Path":"/1/a","CreatedIndex":7,"ModifiedIndex":8,"Value":"v","Children":null}}}}},)"
      R"("CurrentIndex":9,"CurrentVersion":2,"Later":[{"Root":{"Path":1}},[2.5]]})";
  REQUIRE(load_document(document, store).has_value());
  CHECK(store(get("/a")) ==
        R"({"action":"get","node":{"key":"/a","value":"v","modifiedIndex":8,"createdIndex":7}})");
  CHECK(store(set("/b")).find(R"("modifiedIndex":10)") != std::string::npos);
}

TEST_CASE("a malformed document is refused") {
  CHECK(error_of("") == "v2: a snapshot is not valid JSON");
  CHECK(error_of("[]") == "v2: a snapshot is not valid JSON");
  CHECK(error_of("7") == "v2: a snapshot is not valid JSON");
  CHECK(error_of(R"({"Root":{"Children":{)") == "v2: a snapshot is not valid JSON");
  CHECK(error_of(R"({"Root":{"Children":{"1":{"Children":{}}}}} x)") ==
        "v2: a snapshot is not valid JSON");
  CHECK(error_of(R"({"Root":{"Children":{"a/b":{"Children":null}}}})") ==
        "v2: no directory for \"/a/b\"");
  CHECK(error_of(R"({"Root":{"Children":{"..":{"Children":null}}}})") ==
        "v2: invalid node path: \"/..\"");
  CHECK(error_of(R"({"Root":{"Children":{"a":{"Children":{},"Value":"1"}}}})") ==
        "v2: in a snapshot: \"Value\" comes after the children");
  CHECK(error_of(R"({"Root":{"Children":{"a":{"ExpireTime":"soon"}}}})") ==
        "v2: in a snapshot: \"soon\" is not an RFC 3339 time");
  CHECK(error_of(R"({"Root":{"Children":{"a":{"ValueBytes":"*"}}}})") ==
        "v2: in a snapshot: a value is not base64");
}

TEST_CASE("watchers are told of the changes that a document brings") {
  struct Port final : WatchPort {
    std::string told{};
    bool is_lost = false;
    bool on_event(const EventPtr& event) override {
      told += text_of(*event) + '\n';
      return true;
    }
    void on_lost() override { is_lost = true; }
  };
  StartedV2Store ahead;
  StartedV2Store behind;
  Port port;
  const auto watch = behind.watch({.key = "/1/a", .is_stream = true}, port).value();
  watch->resume();
  const std::string first = ahead(set("/a", "1"));
  const std::string second = ahead(set("/a", "2"));
  REQUIRE(load_document(saved(ahead), behind).has_value());
  CHECK(port.told == first + '\n' + second + '\n');
  const std::string third = behind(set("/a", "3"));
  CHECK(port.told.ends_with(third + '\n'));
  for (int n = 0; n < 1003; ++n) ahead(set("/b"));
  REQUIRE(load_document(saved(ahead), behind).has_value());
  CHECK(port.is_lost);
}
