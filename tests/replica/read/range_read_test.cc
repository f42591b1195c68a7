#include "server/replica/read/range_read.h"

#include <algorithm>

#include <doctest/doctest.h>

#include "tests/replica/hand_member.h"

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

TEST_CASE("a taker that wants no more now gets no more, until it says so") {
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

TEST_CASE("a limit cuts the answer, says that there is more, and counts all") {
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

TEST_CASE("an order other than the keys' is arranged whole") {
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

TEST_CASE("nothing comes after a cancel, not even what is under way") {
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

TEST_CASE("so many reads of cold rows are under way; the others wait for their turn") {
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

namespace {

// Reads all keys until all their rows are in memory.
void warm(RangeFixture& f) {
  for (int i = 0; i < 3 && !f.member.replica->store().current().is_whole(); ++i) {
    Consumer consumer;
    const auto read = f.begin(everything(), consumer);
    f.member.run();
  }
  REQUIRE(f.member.replica->store().current().is_whole());
}

// Reads all keys without the backend. Returns "key=value@revision" for each.
std::vector<std::string> read_without_file(RangeFixture& f) {
  Consumer consumer;
  const auto read = f.begin(everything(), consumer);
  while (!f.member.tasks.waiting.empty()) f.member.tasks.run_one();
  CHECK(f.member.backend.reads.empty());
  CHECK(!consumer.end.empty());
  return consumer.values;
}

}  // namespace

TEST_CASE("once lists have looked up many rows, all are in memory, and stay up to date") {
  RangeFixture f{3000};
  warm(f);
  CHECK(read_without_file(f).size() == 3000);
  (void)f.member.put(RangeFixture::key(1), "changed");
  (void)f.member.remove(RangeFixture::key(2));
  (void)f.member.put("new", "v");
  f.member.run();
  const auto values = read_without_file(f);
  REQUIRE(values.size() == 3000);
  CHECK(values[0] == "00000=v@2");
  CHECK(values[1] == "00001=changed@3002");
  CHECK(values[2] == "00003=v@5");
  CHECK(values.back() == "new=v@3004");
}

TEST_CASE("keys that change while all rows are brought into memory are not brought as they were") {
  RangeFixture f{3000};
  Consumer consumer;
  const auto read = f.begin(everything(), consumer);
  const mvcc::CurrentRows& current = f.member.replica->store().current();
  while (current.is_off())
    f.member.backend.reads.empty() ? f.member.tasks.run_one() : f.member.backend.read_one();
  // The load has already visited keys 1 and 2, but not yet 2998 and 2999.
  for (const int key : {1, 2999}) (void)f.member.put(RangeFixture::key(key), "changed");
  for (const int key : {2, 2998}) (void)f.member.remove(RangeFixture::key(key));
  f.member.run();
  REQUIRE(current.is_whole());
  CHECK(current.find(RowNumber{2}) == nullptr);
  CHECK(current.find(RowNumber{3}) == nullptr);
  CHECK(current.find(RowNumber{2999}) == nullptr);
  CHECK(current.find(RowNumber{3000}) == nullptr);
  CHECK(read_without_file(f).size() == 2998);
}

TEST_CASE("rows that no list reads for ten minutes leave the memory, some at a time") {
  RangeFixture f{30'000};
  warm(f);
  const mvcc::CurrentRows& current = f.member.replica->store().current();
  f.member.tick(5000);
  CHECK(read_without_file(f).size() == 30'000);  // and the ten minutes begin anew
  f.member.tick(5999);
  CHECK(current.is_whole());
  f.member.tick();
  CHECK(current.is_off());
  CHECK(!current.has_released());
  f.member.tick(10);
  CHECK(current.has_released());
  warm(f);
}

TEST_CASE("rows that take more memory than they may are looked up in the file") {
  auto options = RangeFixture::options();
  options.config.current_bytes_max = 500'000;
  RangeFixture f{2000, options};
  warm(f);
  for (int i = 0; i < 100; ++i) (void)f.member.put(RangeFixture::key(i), std::string(5000, 'v'));
  f.member.run();
  CHECK(f.member.replica->store().current().is_off());
  Consumer consumer;
  const auto read = f.begin(everything(), consumer);
  CHECK(!f.member.backend.reads.empty());
  f.member.run();
  check_ascending(consumer, 2000);
}
