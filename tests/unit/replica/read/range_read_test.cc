#include "server/replica/read/range_read.h"

#include <algorithm>

#include <doctest/doctest.h>

#include "tests/unit/replica/hand_member.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

// A member with the keys "00000", "00001", ... in its backend, and no rows in memory.
struct RangeFixture {
  explicit RangeFixture(int keys, const HandMember::Options& with = options()) : member{with} {
    member.run();
    for (int i = 0; i < keys; ++i) (void)member.put(key(i), "v");
    member.run();
  }
  static HandMember::Options options() {
    HandMember::Options out = HandMember{}.options;
    out.config.cache_bytes_max = 0;
    return out;
  }
  static std::string key(int number) {
    const std::string digits = std::to_string(number);
    return std::string(5 - digits.size(), '0') + digits;
  }
  std::shared_ptr<RangeRead> begin(RangeQuery query, Consumer& consumer) {
    auto read = member.replica->reads().make_range_read(std::move(query), consumer);
    read->start();
    return read;
  }

  HandMember member;
};

void check_ascending(const Consumer& consumer, std::size_t count) {
  REQUIRE(consumer.keys.size() == count);
  for (std::size_t i = 0; i < count; ++i)
    CHECK(consumer.keys[i] == RangeFixture::key(static_cast<int>(i)));
}

}  // namespace

TEST_CASE("a long range comes in slices, one a turn, a few of them ahead") {
  RangeFixture f{3500};
  Consumer consumer;
  const auto read = f.begin(everything(), consumer);
  CHECK(consumer.begun == "3501/3501");
  CHECK(f.member.backend.reads.size() == 1);
  // The first slice is small, because the size of the rows is not known yet.
  CHECK(f.member.backend.reads[0].numbers.size() == 16);
  while (!f.member.tasks.waiting.empty()) f.member.tasks.run_one();
  CHECK(f.member.backend.reads.size() == 1);
  f.member.backend.read_one();
  CHECK(consumer.keys.size() == 16);
  while (!f.member.tasks.waiting.empty()) f.member.tasks.run_one();
  CHECK(f.member.backend.reads.size() == 4);
  CHECK(f.member.backend.reads[0].numbers.size() == 250);
  CHECK(consumer.keys.size() == 16);
  f.member.run();
  check_ascending(consumer, 3500);
  CHECK(consumer.end == "3500");
}

TEST_CASE("slices that arrive in another order are delivered in their own") {
  RangeFixture f{700};
  Consumer consumer;
  const auto read = f.begin(everything(), consumer);
  f.member.backend.read_one();
  while (!f.member.tasks.waiting.empty()) f.member.tasks.run_one();
  REQUIRE(f.member.backend.reads.size() == 3);
  std::swap(f.member.backend.reads[0], f.member.backend.reads[2]);
  f.member.backend.read_one();
  CHECK(consumer.keys.size() == 16);
  f.member.run();
  check_ascending(consumer, 700);
}

TEST_CASE("a consumer that pauses gets no more slices until it resumes") {
  RangeFixture f{700};
  Consumer consumer;
  consumer.is_greedy = false;
  const auto read = f.begin(everything(), consumer);
  for (const std::size_t keys : {16, 266, 516}) {
    f.member.run();
    CHECK(consumer.keys.size() == keys);
    CHECK(consumer.end.empty());
    read->resume();
  }
  f.member.run();
  check_ascending(consumer, 700);
  read->resume();
  f.member.run();
  CHECK(consumer.end == "700");
}

TEST_CASE("a read sees its revision, whatever is written meanwhile") {
  RangeFixture f{1500};
  Consumer consumer;
  const auto read = f.begin(everything(), consumer);
  (void)f.member.put(RangeFixture::key(1400), "changed");
  (void)f.member.put("99999", "new");
  f.member.run();
  check_ascending(consumer, 1500);
  for (const auto& value : consumer.values) CHECK(value.find("=v@") != std::string::npos);
}

TEST_CASE("a limit cuts the response, says that there is more, and counts all") {
  RangeFixture f{2500};
  for (const std::int64_t limit : {1, 999, 1000, 1001, 2499, 2500, 2501}) {
    CAPTURE(limit);
    Consumer consumer;
    RangeQuery query = everything();
    query.op.limit = limit;
    const auto read = f.begin(std::move(query), consumer);
    f.member.run();
    check_ascending(consumer, static_cast<std::size_t>(std::min<std::int64_t>(limit, 2500)));
    CHECK(consumer.end == (limit < 2500 ? "2500 more" : "2500"));
  }
}

TEST_CASE("a range in another order than by key is sorted as a whole") {
  RangeFixture f{1200};
  Consumer consumer;
  RangeQuery query = everything();
  query.op.target = mvcc::SortTarget::mod;
  query.op.order = mvcc::SortOrder::descend;
  query.op.limit = 3;
  const auto read = f.begin(std::move(query), consumer);
  f.member.run();
  CHECK(consumer.keys == std::vector<std::string>{"01199", "01198", "01197"});
  CHECK(consumer.end == "1200 more");
}

TEST_CASE("keys without their values are read from memory, as far as they are the newest") {
  RangeFixture f{2500};
  RangeQuery query = everything();
  query.op.is_keys_only = true;
  Consumer consumer;
  const auto read = f.begin(query, consumer);
  while (!f.member.tasks.waiting.empty()) f.member.tasks.run_one();
  check_ascending(consumer, 2500);
  CHECK(consumer.end == "2500");
  CHECK(f.member.backend.reads.empty());

  Consumer older;
  const auto old_read = f.begin(query, older);
  (void)f.member.put(RangeFixture::key(1400), "changed");
  f.member.run();
  check_ascending(older, 2500);
}

TEST_CASE("nothing is delivered after a cancel, not even the slices under way") {
  RangeFixture f{2500};
  Consumer consumer;
  const auto read = f.begin(everything(), consumer);
  read->cancel();
  f.member.run();
  CHECK(consumer.keys.empty());
  CHECK(consumer.end.empty());
}

TEST_CASE("a file that cannot be read fails the range once") {
  RangeFixture f{2500};
  Consumer consumer;
  const auto read = f.begin(everything(), consumer);
  while (!f.member.tasks.waiting.empty()) f.member.tasks.run_one();
  while (!f.member.backend.reads.empty()) {
    auto owed = std::move(f.member.backend.reads.front());
    f.member.backend.reads.pop_front();
    owed.done(Error{Code::data_loss, "no such page"});
    CHECK(consumer.end == "no such page");
    consumer.end = "no such page";
  }
  CHECK(consumer.keys.empty());
}

TEST_CASE("revisions that cannot be read are refused before anything is fetched") {
  RangeFixture f{10};
  (void)f.member.compact(5);
  f.member.run();
  const auto ask = [&](std::int64_t revision) {
    Consumer consumer;
    RangeQuery query = everything();
    query.op.at = Revision{revision};
    const auto read = f.begin(std::move(query), consumer);
    f.member.run();
    return consumer.end;
  };
  CHECK(ask(4) == "etcdserver: mvcc: required revision has been compacted");
  CHECK(ask(5) == "4");
  CHECK(ask(11) == "10");
  CHECK(ask(12) == "etcdserver: mvcc: required revision is a future revision");
}

TEST_CASE("the reads of cold rows are limited, and the others wait for their turn") {
  RangeFixture f{40};
  std::vector<Consumer> consumers(20);
  std::vector<std::shared_ptr<RangeRead>> reads;
  for (Consumer& consumer : consumers) reads.push_back(f.begin(everything(), consumer));
  CHECK(f.member.backend.reads.size() == 16);
  f.member.backend.read_one();
  while (!f.member.tasks.waiting.empty()) f.member.tasks.run_one();
  CHECK(f.member.backend.reads.size() == 16);
  f.member.run();
  for (const Consumer& consumer : consumers) check_ascending(consumer, 40);
}

TEST_CASE("many large reads of rows in memory leave turns to others") {
  HandMember member;
  member.run();
  constexpr std::size_t kKeys = 10;
  for (std::size_t i = 0; i < kKeys; ++i) {
    (void)member.put(RangeFixture::key(static_cast<int>(i)), std::string(100'000, 'v'));
  }
  member.run();
  std::vector<Consumer> consumers(40);
  std::vector<std::shared_ptr<RangeRead>> reads;
  const auto responded = [&] {
    return std::count_if(consumers.begin(), consumers.end(),
                         [](const Consumer& consumer) { return !consumer.end.empty(); });
  };
  for (Consumer& consumer : consumers) {
    reads.push_back(member.replica->reads().make_range_read(everything(), consumer));
    reads.back()->start();
  }
  CHECK(responded() == 16);
  member.tasks.run_one();
  CHECK(responded() == 17);
  member.run();
  for (const Consumer& consumer : consumers) check_ascending(consumer, kKeys);
}

TEST_CASE("a read that waits for its turn and is cancelled takes no turn") {
  RangeFixture f{40};
  std::vector<Consumer> consumers(18);
  std::vector<std::shared_ptr<RangeRead>> reads;
  for (Consumer& consumer : consumers) reads.push_back(f.begin(everything(), consumer));
  reads[16]->cancel();
  f.member.run();
  CHECK(consumers[16].keys.empty());
  check_ascending(consumers[17], 40);
}

TEST_CASE("rows in the page cache come at once, and a reader thread gets only the others") {
  RangeFixture f{10};
  Consumer consumer;
  f.member.backend.last_resident = RowNumber{10};
  const auto at_once = f.begin(everything(), consumer);
  check_ascending(consumer, 10);
  CHECK(consumer.end == "10");

  Consumer second;
  f.member.backend.last_resident = RowNumber{8};
  const auto later = f.begin(everything(), second);
  REQUIRE(f.member.backend.reads.size() == 1);
  CHECK(f.member.backend.reads[0].numbers == std::vector{RowNumber{9}, RowNumber{10}});
  f.member.run();
  check_ascending(second, 10);
}
