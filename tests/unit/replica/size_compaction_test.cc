// --auto-compaction-mode=size: the rule, the walk that measures the history, and writes that wait.
#include "server/replica/space/size_compaction.h"

#include <doctest/doctest.h>

#include "common/rng.h"
#include "server/replica/base/errors.h"
#include "server/replica/space/history_walk.h"
#include "server/replica/space/recent_puts.h"
#include "tests/unit/common/test_seed.h"
#include "tests/unit/replica/hand_member.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

// Each of the revisions from 2 on makes one unit obsolete.
HistorySizes even_history(std::int64_t units, std::int64_t unit_bytes = 1) {
  HistorySizes history{Revision{units + 1}};
  for (std::int64_t each = 2; each <= units + 1; ++each) history.add(Revision{each}, unit_bytes);
  return history;
}

SizeDecision decide_for_quota(const LimitUse& quota, const HistorySizes& history) {
  return decide_by_size({.quota = quota}, {history, history});
}

std::int64_t compacts_at(std::int64_t live, std::int64_t history, std::int64_t wanted = 0) {
  const SizeDecision decision =
      decide_for_quota({100, live + history, wanted}, even_history(history));
  return decision.compact_at.value_or(Revision{}).value();
}

constexpr std::int64_t kMegabyte = 1'000'000;

// The megabytes of history that one limit of 100 MB drops.
std::int64_t dropped_for(LimitUse StoreUse::*limit, std::int64_t live, std::int64_t history,
                         std::int64_t file_system = 130) {
  StoreUse use{.file_system_bytes = file_system * kMegabyte};
  use.*limit = {100 * kMegabyte, (live + history) * kMegabyte};
  const HistorySizes sizes = even_history(history, kMegabyte);
  return decide_by_size(use, {sizes, sizes}).compact_at.value_or(Revision{1}).value() - 1;
}

HistoryWalk walk_all(const mvcc::KeyIndex& index, Revision compacted, std::size_t sample_rows_max) {
  HistoryWalk walk{index.last_revision(), compacted, sample_rows_max};
  while (!walk.advance(index)) {
  }
  return walk;
}

template <class SizeOf>
MeasuredHistory measured_by(HistoryWalk walk, SizeOf size_of) {
  const auto read = [&](std::span<const RowNumber> rows) {
    std::vector<std::uint32_t> sizes;
    for (const RowNumber row : rows) sizes.push_back(size_of(row.value()));
    return Result<std::vector<std::uint32_t>>{std::move(sizes)};
  };
  return *walk.measure(read, 0);
}

class FullMember : public HandMember {
 public:
  FullMember() : HandMember{by_size()} {
    run();
    put("old", "value");
    run();
    tick();
    run();
    use(kQuota);
  }
  void use(std::int64_t bytes) { replica->set_backend_size({.used_bytes = bytes}); }
  [[nodiscard]] bool has_alarm() const {
    return replica->state().alarms().is_raised(etcdserverpb::NOSPACE);
  }

  static constexpr std::int64_t kQuota = 100'000;

 private:
  static Options by_size() {
    Options options = HandMember{}.options;
    options.config.quota_bytes = kQuota;
    options.config.compacts_by_size = true;
    return options;
  }
};

}  // namespace

TEST_CASE("a compaction is due at three quarters, if the history takes as much as is free") {
  CHECK(compacts_at(44, 30) == 0);
  CHECK(compacts_at(45, 30) == 16);  // 15 of 30 bytes
  CHECK(compacts_at(80, 9) == 0);
  CHECK(compacts_at(80, 10) == 6);
}

TEST_CASE("no compaction runs for nothing") {
  CHECK(compacts_at(99, 0) == 0);
  CHECK(compacts_at(100, 20) == 0);
  CHECK(compacts_at(90, 8, 10) == 0);
  CHECK(decide_for_quota({100, 98, 10}, even_history(8)).capacity_bytes == 10);
}

TEST_CASE("for memory and disk, a compaction is due once the history takes as much as is free") {
  for (const auto limit : {&StoreUse::memory, &StoreUse::disk}) {
    CHECK(dropped_for(limit, 0, 49) == 0);
    CHECK(dropped_for(limit, 0, 50) == 25);
    CHECK(dropped_for(limit, 60, 19) == 0);
    CHECK(dropped_for(limit, 60, 20) == 10);
  }
}

TEST_CASE("history stays if dropping it cannot relieve the memory or the disk") {
  CHECK(dropped_for(&StoreUse::disk, 110, 30) == 0);
  CHECK(dropped_for(&StoreUse::disk, 90, 30) == 21);
  CHECK(dropped_for(&StoreUse::memory, 110, 12) == 0);
  CHECK(dropped_for(&StoreUse::memory, 110, 14) == 7);  // or it would grow without a bound
}

TEST_CASE("history yields to a disk only if it is an eighth of what live data leaves there") {
  CHECK(dropped_for(&StoreUse::disk, 0, 60, 480) == 30);
  CHECK(dropped_for(&StoreUse::disk, 0, 60, 481) == 0);
  CHECK(dropped_for(&StoreUse::disk, 80, 10, 160) == 5);
  CHECK(dropped_for(&StoreUse::disk, 80, 10, 161) == 0);
  CHECK(dropped_for(&StoreUse::disk, 95, 60, 480) == 0);  // only 5 MB of it could stay
}

TEST_CASE("on a large disk, history yields from 128 MB on") {
  const auto compacts = [](std::int64_t history) {
    const HistorySizes sizes = even_history(history, kMegabyte);
    const StoreUse use{.disk = {200 * kMegabyte, history * kMegabyte},
                       .file_system_bytes = 1'000'000 * kMegabyte};
    return decide_by_size(use, {sizes, sizes}).compact_at.has_value();
  };
  CHECK_FALSE(compacts(127));
  CHECK(compacts(128));
}

TEST_CASE("a spent history stays spent while no write waits, so the next refusal is quick") {
  const HistorySizes sizes = even_history(1, kMegabyte);
  const StoreUse use{.disk = {100 * kMegabyte, 100 * kMegabyte - 1000},
                     .file_system_bytes = 130 * kMegabyte};
  CHECK(decide_by_size(use, {sizes, sizes}).is_history_spent);
}

TEST_CASE("the tightest limit is the first at which a compaction is due") {
  const auto mb = [](std::int64_t limit, std::int64_t used) {
    return LimitUse{limit * kMegabyte, used * kMegabyte};
  };
  CHECK(StoreUse{mb(100, 60), mb(100, 30), mb(200, 60)}.tightest() == Limit::quota);
  CHECK(StoreUse{mb(100, 60), mb(100, 45), mb(200, 60)}.tightest() == Limit::memory);
  CHECK(StoreUse{mb(100, 60), mb(100, 30), mb(140, 60)}.tightest() == Limit::disk);
  CHECK(StoreUse{mb(100, 60), mb(100, 30), mb(50, 60)}.tightest() == Limit::disk);
  const StoreUse crowded{mb(100, 60), mb(100, 30), mb(50, 60), 0, 1000 * kMegabyte};
  CHECK(crowded.tightest() == Limit::quota);
  const StoreUse empty{mb(2000, 0), {100 * kMegabyte, 200}, {9000 * kMegabyte, 65'536}};
  CHECK(empty.tightest() == Limit::quota);
}

TEST_CASE("history goes before NOSPACE if a repack or an estimate's error may free the rest") {
  const HistorySizes sizes = even_history(10, kMegabyte);
  StoreUse use{.quota = {100 * kMegabyte, 111 * kMegabyte, 1}};
  CHECK_FALSE(decide_by_size(use, {sizes, sizes}).compact_at);
  CHECK(decide_by_size(use, {sizes, sizes, true}).compact_at == sizes.newest());
  use.gap_bytes = 2 * kMegabyte;
  CHECK(decide_by_size(use, {sizes, sizes}).compact_at == sizes.newest());
  CHECK(decide_by_size(use, {sizes, sizes}).capacity_bytes == kMegabyte);
}

TEST_CASE("a write that waits gets more than half of the history if it needs more") {
  CHECK(compacts_at(80, 20, 5) == 11);
  CHECK(compacts_at(80, 20, 19) == 21);
}

TEST_CASE("a delete in any number of steps stays until puts have taken a third of the space") {
  for (const std::int64_t steps : {1, 40}) {
    CAPTURE(steps);
    const auto compacts_after = [&](std::int64_t puts, std::int64_t wanted = 0) {
      RecentPuts recent;
      recent.note(Revision{1}, {}, LimitUse::kUnlimited);
      recent.note(Revision{2}, {820}, LimitUse::kUnlimited);
      HistorySizes history{Revision{2 + steps + puts}};
      Revision revision{2};
      for (std::int64_t step = 0; step < steps + puts; ++step) {
        revision = revision.next();
        if (step < steps) history.add(revision, 400 / steps);
        recent.note(revision, {step < steps ? 0 : 1}, LimitUse::kUnlimited);
      }
      const StoreUse use = recent.guard({.quota = {1000, 820 + puts, wanted}});
      return decide_by_size(use, {history, history}).compact_at.has_value();
    };
    CHECK_FALSE(compacts_after(0));
    CHECK_FALSE(compacts_after(59));
    CHECK(compacts_after(64));
    CHECK(compacts_after(0, 200));
  }
}

TEST_CASE("the history before a delete goes first, also for a write that waits") {
  HistorySizes history{Revision{3}};
  history.add(Revision{2}, 20);
  history.add(Revision{3}, 60);
  const auto at = [&](std::int64_t wanted) {
    return decide_for_quota({100, 90, wanted, Revision{2}}, history).compact_at;
  };
  CHECK(at(0) == Revision{2});
  CHECK(at(25) == Revision{2});
  CHECK(at(35) == Revision{3});
}

TEST_CASE("another program's file costs history only after puts, or on an almost full disk") {
  const auto compacts = [](std::int64_t left, std::int64_t puts) {
    const std::int64_t limit = (230 + left) * kMegabyte;
    RecentPuts recent;
    for (std::int64_t put = 0; put <= 230 + puts; ++put) {
      recent.note(Revision{put + 1}, {kMegabyte}, put <= 230 ? 630 * kMegabyte : limit);
    }
    const HistorySizes sizes = even_history(230 + puts, kMegabyte);
    const StoreUse use{.disk = {limit, sizes.bytes()}, .file_system_bytes = 760 * kMegabyte};
    return decide_by_size(recent.guard(use), {sizes, sizes}).compact_at.has_value();
  };
  CHECK_FALSE(compacts(150, 0));
  CHECK_FALSE(compacts(150, 49));
  CHECK(compacts(150, 51));
  CHECK_FALSE(compacts(20, 0));
  CHECK(compacts(5, 0));
}

TEST_CASE("after a million puts, the notes spare enough, and at most an eighth more") {
  constexpr std::int64_t kPuts = 1'000'000;
  RecentPuts recent;
  for (std::int64_t put = 0; put <= kPuts; ++put) {
    recent.note(Revision{put}, {put > kPuts - 100 ? 1'000'000 : 100, 16}, LimitUse::kUnlimited);
  }
  for (std::int64_t spared = 1; spared < kPuts; spared *= 3) {
    const StoreUse use = recent.guard({.memory = {spared * 2 * 16}});
    CHECK(kPuts - use.memory.cut_max.value() >= spared);
    CHECK(kPuts - use.memory.cut_max.value() <= spared + spared / 8);
  }
}

TEST_CASE("one write passes if only the newest revision's tombstones are in its way") {
  HistorySizes history{Revision{2}};
  history.add(Revision{3}, 99);
  const MeasuredHistory compacted{history, history, false, Revision{2}};
  const SizeDecision decision = decide_by_size({.quota = {100, 101, 5}}, compacted);
  CHECK(decision.admits_one);
  CHECK_FALSE(decision.compact_at);
  CHECK(decision.live_bytes == 2);
  CHECK_FALSE(decide_by_size({.quota = {100, 101, 0}}, compacted).admits_one);
  CHECK(decide_for_quota({100, 101, 5}, history).compact_at == Revision{2});
}

TEST_CASE("live data is the cause from half of the quota on") {
  FullMember member;
  Quota& quota = member.replica->quota();
  CHECK_FALSE(quota.is_mostly_live());
  for (const std::int64_t history : {41, 40}) {
    const LimitUse use{FullMember::kQuota, 90'000};
    quota.set_decision(decide_for_quota(use, even_history(history, 1000)), {});
    CHECK(quota.is_mostly_live() == (history == 40));
  }
}

TEST_CASE("a burst of large values after a million small revisions is split") {
  HistorySizes history{Revision{1'000'100}};
  for (std::int64_t each = 2; each <= 1'000'000; each += 1000) history.add(Revision{each}, 1);
  for (std::int64_t each = 1; each <= 100; ++each) history.add(Revision{1'000'000 + each}, 1 << 20);
  const std::int64_t at = history.cut_for(50 << 20).value();
  CHECK(at >= 1'000'050);
  CHECK(at <= 1'000'054);
}

// The hot key has more changes than a slice, and transactions change a key twice.
TEST_CASE("the walk tells for each revision exactly the rows that its compaction drops") {
  for (const std::uint64_t seed : test_seeds(3)) {
    INFO("again: QUORATE_SEED=", seed, " replica_test -tc='the walk tells*'");
    Rng rng{seed};
    mvcc::KeyIndex index;
    Revision revision{2};
    for (RowNumber row{1}; row.value() < 40'000;) {
      const std::string key = rng.chance(1, 2) ? "hot" : std::to_string(rng.below(3000));
      if (!rng.chance(1, 4) || !index.remove(key, revision, row)) index.put(key, revision, row);
      row = row.next();
      if (rng.chance(2, 3)) revision = revision.next();
    }
    for (Revision compacted{-1}; compacted < index.last_revision();) {
      const Revision at =
          std::min(index.last_revision(), Revision{compacted.value() + rng.between(2, 9000)});
      std::vector<RowNumber> foretold;
      const HistoryWalk walk = walk_all(index, compacted, SIZE_MAX);
      for (const ObsoleteRow& each : walk.sample()) {
        if (each.dropped_at <= at) foretold.push_back(each.row);
      }
      std::ranges::sort(foretold);
      mvcc::RowSet dropped;
      REQUIRE_FALSE(index.compact_slice("", at, SIZE_MAX, dropped));
      REQUIRE((foretold == dropped.take_first(dropped.size())));
      compacted = at;
    }
  }
}

TEST_CASE("a small sample measures a long history, also of periodic writes or with a burst") {
  mvcc::KeyIndex index;
  for (std::int64_t row = 1; row <= 200'000; ++row) {
    index.put(std::to_string(row % 64), Revision{row + 1}, RowNumber{row});
  }
  const HistoryWalk whole = walk_all(index, Revision{-1}, SIZE_MAX);
  const HistoryWalk sampled = walk_all(index, Revision{-1}, 4096);
  CHECK(sampled.sample().size() <= 4096);
  const auto ratio = [&](auto size_of) {
    return static_cast<double>(measured_by(sampled, size_of).in_file.bytes()) /
           static_cast<double>(measured_by(whole, size_of).in_file.bytes());
  };
  const auto about_one = doctest::Approx{1}.epsilon(0.1);
  CHECK(ratio([](std::int64_t row) { return row % 16 == 0 ? 5000U : 20U; }) == about_one);
  CHECK(ratio([](std::int64_t row) { return row > 198'000 ? 100'000U : 20U; }) == about_one);
  const std::int64_t chosen = sampled.sample().front().row.value();
  CHECK(ratio([&](std::int64_t row) { return row == chosen ? 500'000U : 20U; }) < 1.5);
}

TEST_CASE("the walk tells how much memory a compaction frees") {
  for (const std::size_t key_bytes : {10U, 100U, 2000U}) {
    INFO("key_bytes=", key_bytes);
    mvcc::KeyIndex index;
    Rng rng{1};
    for (std::int64_t row = 1; row < 10'000; row += 2) {
      std::string key = "/jobs/" + std::to_string(rng.below(1'000'000'000));
      key.resize(std::max(key.size(), key_bytes));
      index.put(key, Revision{row + 1}, RowNumber{row});
      index.remove(key, Revision{row + 2}, RowNumber{row + 1});
    }
    const auto history = measured_by(walk_all(index, Revision{-1}, 1000), [](auto) { return 0U; });
    CHECK(static_cast<double>(history.in_memory.bytes()) ==
          doctest::Approx{static_cast<double>(index.memory_bytes())}.epsilon(0.15));
  }
}

TEST_CASE("without memory, a delete's values go only when its tombstones can go too") {
  mvcc::KeyIndex index;
  const auto key = [](std::int64_t number) { return std::to_string(number); };
  for (std::int64_t row = 1; row <= 1000; ++row) index.put(key(row), Revision{2}, RowNumber{row});
  for (std::int64_t row = 1; row <= 1000; ++row) {
    index.remove(key(row), Revision{3}, RowNumber{1000 + row});
  }
  const auto compaction = [&] {
    const auto used = static_cast<std::int64_t>(index.memory_bytes());
    const auto walk = walk_all(index, Revision{-1}, SIZE_MAX);
    const MeasuredHistory history = measured_by(walk, [](auto) { return 0U; });
    return decide_by_size({.memory = {used - 1000, used}}, history).compact_at;
  };
  CHECK_FALSE(compaction());
  index.put("later", Revision{4}, RowNumber{2001});
  CHECK(compaction() == Revision{4});
}

TEST_CASE("the index counts its tombstones, also after a compaction and in a saved copy") {
  mvcc::KeyIndex index;
  const std::string long_key(2000, 'k');
  RowNumber row;
  for (const std::int64_t main : {2, 4}) {
    for (const std::string& key : {std::string{"a"}, long_key})
      index.put(key, Revision{main}, row = row.next());
    for (const std::string& key : {std::string{"a"}, long_key})
      index.remove(key, Revision{main + 1}, row = row.next());
  }
  CHECK(index.tombstones().count == 4);
  mvcc::RowSet dropped;
  index.compact_slice("", Revision{5}, SIZE_MAX, dropped);
  CHECK(index.tombstones().count == 2);
  CHECK(index.tombstones().key_bytes == 2001);
  std::string saved;
  REQUIRE_FALSE(index.save_slice("", SIZE_MAX, saved));
  CHECK(mvcc::KeyIndex::load(saved).value().tombstones().key_bytes == 2001);
}

TEST_CASE("the alarm ends once live data has been below 80% for 20 seconds") {
  for (const std::int64_t live_bytes : {79'999, 80'000}) {
    CAPTURE(live_bytes);
    FullMember member;
    member.backend.size.used_bytes = FullMember::kQuota;
    member.alarm(etcdserverpb::AlarmRequest::ACTIVATE, etcdserverpb::NOSPACE);
    member.run();
    member.replica->quota().set_decision({.live_bytes = live_bytes}, {});
    for (int second = 0; second <= 20; ++second) {
      CHECK(member.has_alarm());
      member.tick();
      member.run();
      member.clock.advance(std::chrono::seconds{1});
    }
    CHECK(member.has_alarm() == (live_bytes == 80'000));
  }
}

TEST_CASE("gaps count against the quota only if they are too small for a repack") {
  FullMember member;
  member.replica->set_backend_size({.used_bytes = 150'000, .gap_bytes = 70'000});
  CHECK(member.replica->quota().has_space_for(1000));
  member.replica->set_backend_size({.used_bytes = 100'000, .gap_bytes = 1500});
  CHECK_FALSE(member.replica->quota().has_space_for(1000));
}

TEST_CASE("a waiting put goes on as the compaction deletes rows") {
  FullMember member;
  member.backend.size.used_bytes = FullMember::kQuota;
  member.remove("old");
  member.compact(3);
  const auto put = member.put("new", std::string(1000, 'v'));
  for (const std::int64_t deleted_bytes : {0, 1000, 1400}) {
    member.replica->set_backend_size(
        {.used_bytes = FullMember::kQuota, .new_gap_bytes = deleted_bytes});
    member.run_without_backend();
    REQUIRE(member.replica->is_compacting());
    CHECK(put->error() == (deleted_bytes == 1400 ? "ok" : "none yet"));
  }
}

TEST_CASE("writes beyond the quota wait in their order, and deletes pass them") {
  FullMember member;
  member.use(FullMember::kQuota - 1000);
  const auto large = member.put("key", std::string(2000, 'v'));
  const auto small = member.put("key", "later");
  const auto removal = member.remove("old");
  member.run_without_backend();
  CHECK(large->error() == "none yet");
  CHECK(small->error() == "none yet");
  CHECK(removal->error() == "ok");
  CHECK(member.replica->quota().use().quota.wanted_bytes > 2000);

  member.use(0);
  member.run();
  REQUIRE(small->error() == "ok");
  CHECK(large->revision() + 1 == small->revision());
  CHECK_FALSE(member.has_alarm());
}

TEST_CASE("a write that has waited in vain, or lost its caller, is never applied") {
  FullMember member;
  const auto withdrawn = member.put("withdrawn", "value");
  member.replica->proposer().withdraw(member.replica->proposer().last_proposed());
  const auto late = member.put("late", "value");
  member.clock.advance(member.options.config.request_timeout());
  member.run_without_backend();
  CHECK(withdrawn->is_there());
  CHECK(late->error() == "etcdserver: request timed out");

  member.use(0);
  member.run();
  CHECK(member.read_all() == "old=value@2");
}

TEST_CASE("a write that no compaction can help raises the alarm, and ends the others' wait") {
  FullMember member;
  const auto large = member.put("large", std::string(2000, 'v'));
  const auto small = member.put("small", "v");
  Quota& quota = member.replica->quota();
  quota.set_decision({.capacity_bytes = 2000}, quota.use());
  CHECK(small->error() == "none yet");
  member.run();
  CHECK(large->error() == "etcdserver: mvcc: database space exceeded");
  CHECK(small->error() == "etcdserver: mvcc: database space exceeded");
  CHECK(member.has_alarm());
}
