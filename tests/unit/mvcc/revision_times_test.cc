#include "server/mvcc/times/revision_times.h"

#include <cstdint>
#include <string>
#include <vector>

#include <doctest/doctest.h>

namespace quorate::mvcc {
namespace {

Second unix_second(std::int64_t number) {
  return Second{std::chrono::seconds{number}};
}

TimeSpan span_of(std::int64_t first, std::int64_t last, std::int64_t second) {
  return {Revision{first}, Revision{last}, unix_second(second)};
}

// Revision 2 gets the first of the times. 0 gives a revision no time.
struct TimedStore {
  explicit TimedStore(const std::vector<std::int64_t>& seconds) {
    for (const std::int64_t second : seconds) {
      newest = newest.next();
      if (second != 0) times.add(newest, unix_second(second));
    }
  }

  [[nodiscard]] std::vector<std::int64_t> seconds() const {
    std::vector<std::int64_t> all;
    for (Revision each{2}; each <= newest; each = each.next()) {
      all.push_back(times.time_of(each).value_or(Second{}).time_since_epoch().count());
    }
    return all;
  }
  [[nodiscard]] std::string at(std::int64_t second, std::int64_t compacted = -1) const {
    const auto [earliest, latest] =
        times.revision_at(unix_second(second), {Revision{compacted}, newest, unix_second(1000)});
    return std::to_string(earliest.value()) + "-" + std::to_string(latest.value());
  }

  RevisionTimes times;
  Revision newest{1};
};

TEST_CASE("the revisions of one second share a span, and a revision without a time splits it") {
  TimedStore store{{10, 10, 10, 0, 10, 11}};
  CHECK(store.seconds() == std::vector<std::int64_t>{10, 10, 10, 0, 10, 11});
  CHECK(store.times.take_changes() ==
        std::vector<TimeChange>{{Revision{2}, Revision{4}, unix_second(10)},
                                {Revision{6}, Revision{6}, unix_second(10)},
                                {Revision{7}, Revision{7}, unix_second(11)}});
  store.times.add(Revision{8}, unix_second(11));
  CHECK(store.times.take_changes() ==
        std::vector<TimeChange>{{Revision{7}, Revision{8}, unix_second(11)}});
}

TEST_CASE("a time leads to the last revision that was made up to the end of its second") {
  const TimedStore store{{10, 10, 20, 30}};
  CHECK(store.at(9) == "1-1");
  CHECK(store.at(10) == "3-3");
  CHECK(store.at(19) == "3-3");
  CHECK(store.at(20) == "4-4");
  CHECK(store.at(500) == "5-5");
  CHECK(store.at(20, 4) == "4-4");
  CHECK(store.at(19, 4) == "0-3");
}

TEST_CASE("revisions without a time widen the bounds only for the times around them") {
  const TimedStore store{{0, 10, 0, 0, 20, 30, 0}};
  CHECK(store.at(9) == "1-2");
  CHECK(store.at(15) == "3-5");
  CHECK(store.at(25) == "6-6");
  CHECK(store.at(999) == "7-8");
  CHECK(store.at(1000) == "8-8");
}

TEST_CASE("a mark tells the revision from a start to the first change, also after a restart") {
  TimedStore store{{0, 0, 0}};
  store.times.mark(Revision{3}, unix_second(9));
  store.times.mark(Revision{4}, unix_second(10));
  CHECK_FALSE(store.times.has_changes());
  store.newest = Revision{5};
  store.times.add(store.newest, unix_second(20));
  std::vector<TimeSpan> stored;
  for (const TimeChange& each : store.times.take_changes()) {
    if (each.second) stored.push_back({each.first, each.last, *each.second});
  }
  CHECK(stored == std::vector{span_of(5, 5, 20), span_of(-4, 4, 10)});
  store.times.restore(stored, store.newest);
  CHECK(store.seconds() == std::vector<std::int64_t>{0, 0, 0, 20});
  CHECK(store.at(9) == "1-4");
  CHECK(store.at(10) == "4-4");
  CHECK(store.at(19, 4) == "4-4");
  CHECK(store.at(19, 5) == "0-4");
  CHECK(store.at(20) == "5-5");
}

TEST_CASE("a second that the clock has shown twice has two revisions") {
  const TimedStore store{{10, 20, 30, 18, 25, 40}};
  CHECK(store.seconds() == std::vector<std::int64_t>{10, 20, 30, 18, 25, 40});
  CHECK(store.at(15) == "2-2");
  CHECK(store.at(22) == "3-5");
  CHECK(store.at(35) == "6-6");
}

TEST_CASE("a clock that was years ahead spoils no later time") {
  CHECK(TimedStore{{10, 900'000'000, 20, 30}}.at(25) == "4-4");
}

TEST_CASE("a member takes only the missing times from another, and only of its own revisions") {
  TimedStore store{{0, 10, 0, 0, 20, 0}};
  (void)store.times.take_changes();
  CHECK(store.times.first_unknown(Revision{3}) == Revision{4});
  store.times.learn({span_of(2, 4, 9), span_of(6, 9, 21), span_of(10, 10, 22)}, store.newest);
  CHECK(store.seconds() == std::vector<std::int64_t>{9, 10, 9, 0, 20, 21});
  CHECK(store.times.take_changes().size() == 3);
  CHECK(store.times.first_unknown(Revision{2}) == Revision{5});
  CHECK(store.times.first_unknown(Revision{6}) == Revision{8});
  CHECK(store.times.spans_from(Revision{4}, 2) == std::vector{span_of(4, 4, 9), span_of(6, 6, 20)});
}

TEST_CASE("malformed spans are left out") {
  TimedStore store{{0, 0, 0, 0, 0}};
  store.times.restore({span_of(-1, 2, 9), span_of(2, 3, 10), span_of(3, 4, 11), span_of(5, 4, 12),
                       span_of(5, 5, INT64_MAX), span_of(6, INT64_MAX, 13)},
                      store.newest);
  CHECK(store.seconds() == std::vector<std::int64_t>{10, 10, 0, 0, 13});
  CHECK_FALSE(store.times.time_of(Revision{7}));
}

TEST_CASE("a compaction keeps the times of the values that it keeps") {
  TimedStore store{{10, 11, 12, 13, 14, 15, 16}};
  KeyIndex index;
  std::int64_t main = 1;
  for (const char* key : {"old", "busy", "busy", "busy", "other", "busy", "busy"}) {
    ++main;
    (void)index.put(key, Revision{main}, RowNumber{main});
  }
  (void)store.times.take_changes();
  store.times.sweep_slice(index, Revision{7});
  CHECK(store.seconds() == std::vector<std::int64_t>{10, 0, 0, 0, 14, 15, 16});
  CHECK(store.times.take_changes() == std::vector<TimeChange>{{Revision{3}, Revision{5}, {}}});
}

TEST_CASE("a sweep of many keys takes several slices, and overlooks no key") {
  constexpr std::int64_t kKeys = 9000;
  KeyIndex index;
  RevisionTimes times;
  for (std::int64_t main = 2; main < 2 + 2 * kKeys; ++main) {
    (void)index.put(std::to_string(main / 2), Revision{main}, RowNumber{main});
    times.add(Revision{main}, unix_second(main));
  }
  (void)times.take_changes();
  const Revision compacted{1 + 2 * kKeys};
  int slices = 0;
  for (; !times.has_changes() && slices < 100; ++slices) times.sweep_slice(index, compacted);
  CHECK(slices > 1);
  int wrong = 0;
  for (Revision each{2}; each <= compacted; each = each.next()) {
    wrong += times.time_of(each).has_value() == (each.value() % 2 == 1) ? 0 : 1;
  }
  CHECK(wrong == 0);
}

}  // namespace
}  // namespace quorate::mvcc
