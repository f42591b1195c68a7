// A v2 store restarts from the changes that it gave to its backend.
#include <map>
#include <string>

#include <doctest/doctest.h>

#include "tests/unit/v2store/requests.h"
#include "tests/unit/v2store/row_store.h"

using namespace quorate;
using namespace quorate::v2store;

TEST_CASE("after a restart everything is there: nodes, times, history, statistics") {
  StartedV2Store before;
  RowStore rows;
  before(set("/d/x", "1").ttl(100));
  before(set("/gone/y", "2"));
  rows.write(before.take_changes());
  before(create_in("/q", "job"));
  before(erase("/gone").recursive());
  before(set("/gone-not"));
  before(update("/d").ttl(50));
  before(get("/nope"));
  rows.write(before.take_changes());

  StartedV2Store after;
  rows.restore(after);
  CHECK(after.index() == before.index());
  CHECK(after.next_expiry() == at(50));
  CHECK(after(get("").recursive()) == before(get("").recursive()));
  CHECK(after(get("/gone")) == "100 Key not found (/gone) [9]");
  CHECK(after(set("/d/x")) == before(set("/d/x")));
  CHECK(after.statistics_json() ==
        R"({"getsSuccess":1,"getsFail":2,"setsSuccess":6,"setsFail":0,"deleteSuccess":1,)"
        R"("deleteFail":0,"updateSuccess":1,"updateFail":0,"createSuccess":2,"createFail":0,)"
        R"("compareAndSwapSuccess":0,"compareAndSwapFail":0,"compareAndDeleteSuccess":0,)"
        R"("compareAndDeleteFail":0,"expireCount":0,"watchers":0})");
}

TEST_CASE("a write costs one row of history, and the history keeps a thousand rows at most") {
  StartedV2Store store;
  RowStore rows;
  for (int n = 0; n < 1500; ++n) store(set("/a", std::to_string(n)));
  rows.write(store.take_changes());
  CHECK(rows.events.size() == 1000);
  store(set("/a", "last"));
  const Changes changes = store.take_changes();
  CHECK(changes.events.size() == 1);
  rows.write(changes);
  CHECK(rows.events.size() == 1000);
  CHECK(rows.events.begin()->first == EventIndex{505});
  CHECK(store.take_changes().is_empty());
}

TEST_CASE("corrupt rows are refused") {
  Store store;
  const NodeState file{.created = EventIndex{1}, .modified = EventIndex{1}};
  CHECK(!store.restore_node("/", file).has_value());
  CHECK(!store.restore_node("/1", file).has_value());
  CHECK(!store.restore_node("/1/a/", file).has_value());
  CHECK(!store.restore_node("/1/a/b", file).has_value());
  CHECK(store.restore_node("/1/a", file).has_value());
  CHECK(!store.restore_node("/1/a", file).has_value());
  CHECK(!store.restore_node("/1/a/b", file).has_value());
  const auto event = [](std::uint64_t index) {
    Event made;
    made.node.modified = EventIndex{index};
    return std::make_shared<const Event>(made);
  };
  CHECK(store.restore_event(event(7)).has_value());
  CHECK(!store.restore_event(event(9)).has_value());
  CHECK(!store.restore_event(event(7)).has_value());
  CHECK(!store.restore_end(EventIndex{8}, {}).has_value());
  CHECK(store.restore_end(EventIndex{7}, {}).has_value());
}

TEST_CASE("a v2 store takes over one that was restored elsewhere") {
  StartedV2Store source;
  source(set("/new/x", "1").ttl(50));
  RowStore rows;
  rows.write(source.take_changes());
  StartedV2Store loaded;
  rows.restore(loaded);

  StartedV2Store running;
  running(set("/old", "2").ttl(10));
  running.restore(loaded);
  CHECK(running(get("").recursive()) == source(get("").recursive()));
  CHECK(running.next_expiry() == at(50));
  CHECK(running.index() == source.index());
  CHECK_FALSE(running.has_changes());
}
