// --auto-compaction-mode=size: the rule, and writes that wait.
#include "server/replica/space/size_compaction.h"

#include <doctest/doctest.h>

#include "server/replica/apply/cluster_keys.h"
#include "server/replica/base/errors.h"
#include "server/replica/space/recent_puts.h"
#include "tests/unit/replica/hand_member.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

struct SizedHistory {
  mvcc::Ledger ledger;
  Revision newest{1};

  // The next revision makes this much obsolete.
  void add(std::int64_t bytes) {
    ledger.add_history(newest = newest.next(), {bytes, 0, bytes, bytes});
  }
  [[nodiscard]] SizeDecision decide(StoreUse use) const {
    for (LimitUse* each : {&use.quota, &use.memory, &use.disk}) {
      if (each->used_bytes > 0) each->history_bytes = ledger.history().charged;
    }
    return decide_by_size(use, ledger, newest);
  }
};

// Each of the revisions from 2 on makes one unit obsolete.
SizedHistory even_history(std::int64_t units, std::int64_t unit_bytes = 1) {
  SizedHistory history;
  for (std::int64_t each = 0; each < units; ++each) history.add(unit_bytes);
  return history;
}

std::int64_t compacts_at(std::int64_t live, std::int64_t history, std::int64_t wanted = 0) {
  const StoreUse use{.quota = {100, live + history, history, wanted}};
  return even_history(history).decide(use).compact_at.value_or(Revision{}).value();
}

constexpr std::int64_t kMegabyte = 1'000'000;

// The megabytes of history that one limit of 100 MB drops.
std::int64_t dropped_for(LimitUse StoreUse::*limit, std::int64_t live, std::int64_t history,
                         std::int64_t file_system = 130) {
  StoreUse use{.file_system_bytes = file_system * kMegabyte};
  use.*limit = {100 * kMegabyte, (live + history) * kMegabyte};
  return even_history(history, kMegabyte).decide(use).compact_at.value_or(Revision{1}).value() - 1;
}

class SizedMember : public HandMember {
 public:
  enum class Mode : std::uint8_t { by_default, never };

  explicit SizedMember(Mode mode = Mode::by_default) : HandMember{options_for(mode)} { run(); }
  // Each row counts this many thousandths of the quota.
  ResponsePtr put_share(const std::string& key, std::size_t thousandths) {
    return put(key, std::string(thousandths * kQuota / 1000 - key.size() - 24, 'v'));
  }
  void fill(const std::string& key, int percent) {
    for (int each = 0; each < percent; ++each) put_share(key, 10);
    run();
  }
  void insert(int percent) {
    for (int each = 0; each < percent; ++each) fill("live/" + std::to_string(each), 1);
  }
  void restart_with(std::int64_t quota_bytes, Mode mode = Mode::by_default) {
    tick();
    run();
    options = options_for(mode);
    options.config.quota_bytes = quota_bytes;
    restart();
    run();
  }
  [[nodiscard]] const Quota& quota() const { return replica->quota(); }
  [[nodiscard]] std::int64_t percent() const {
    return quota().use().quota.used_bytes * 100 / kQuota;
  }
  [[nodiscard]] bool has_alarm() const {
    return replica->state().alarms().is_raised(etcdserverpb::NOSPACE);
  }

  static constexpr std::int64_t kQuota = 100'000;

 private:
  static Options options_for(Mode mode) {
    Options options = HandMember{}.options;
    options.config.quota_bytes = kQuota;
    options.config.compacts_by_size = options.config.is_compaction_default =
        mode == Mode::by_default;
    return options;
  }
};

// Its backend has yet to delete 90% of the quota, and it has written another 40% since.
class BackloggedMember : public SizedMember {
 public:
  BackloggedMember() : SizedMember{Mode::never} {
    fill("key", 91);
    compact(replica->store().revision().value());
    run_without_backend();
    for (int each = 0; each < 39; ++each) put_share("key", 10);
    run_without_backend();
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
  CHECK(compacts_at(90, 8, 9) == 9);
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
    const StoreUse use{.disk = {200 * kMegabyte, history * kMegabyte},
                       .file_system_bytes = 1'000'000 * kMegabyte};
    return even_history(history, kMegabyte).decide(use).compact_at.has_value();
  };
  CHECK_FALSE(compacts(127));
  CHECK(compacts(128));
}

TEST_CASE("a spent history stays spent while no write waits, so the next refusal is quick") {
  const StoreUse use{.disk = {100 * kMegabyte, 100 * kMegabyte - 1000},
                     .file_system_bytes = 130 * kMegabyte};
  CHECK(even_history(1, kMegabyte).decide(use).is_history_spent);
}

TEST_CASE("the tightest limit is the first at which a compaction is due") {
  const auto mb = [](std::int64_t limit, std::int64_t used) {
    return LimitUse{limit * kMegabyte, used * kMegabyte};
  };
  CHECK(StoreUse{mb(100, 60), mb(100, 30), mb(200, 60)}.tightest() == Limit::quota);
  CHECK(StoreUse{mb(100, 60), mb(100, 45), mb(200, 60)}.tightest() == Limit::memory);
  CHECK(StoreUse{mb(100, 60), mb(100, 30), mb(140, 60)}.tightest() == Limit::disk);
  CHECK(StoreUse{mb(100, 60), mb(100, 30), mb(50, 60)}.tightest() == Limit::disk);
  const StoreUse crowded{mb(100, 60), mb(100, 30), mb(50, 60), 1000 * kMegabyte};
  CHECK(crowded.tightest() == Limit::quota);
  const StoreUse empty{mb(2000, 0), {100 * kMegabyte, 200}, {9000 * kMegabyte, 65'536}};
  CHECK(empty.tightest() == Limit::quota);
}

TEST_CASE("a disk whose pages are twice the ledger drops half of the history too") {
  const SizedHistory history = even_history(30, kMegabyte);
  const StoreUse use{.disk = {100 * kMegabyte, 60 * kMegabyte, 60 * kMegabyte}};
  CHECK(decide_by_size(use, history.ledger, history.newest).compact_at == Revision{16});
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
      SizedHistory history{{}, Revision{2}};
      for (std::int64_t step = 0; step < steps + puts; ++step) {
        history.add(step < steps ? 400 / steps : 0);
        recent.note(history.newest, {step < steps ? 0 : 1}, LimitUse::kUnlimited);
      }
      const StoreUse use = recent.guard({.quota = {1000, 820 + puts, 400, wanted}});
      return history.decide(use).compact_at.has_value();
    };
    CHECK_FALSE(compacts_after(0));
    CHECK_FALSE(compacts_after(59));
    CHECK(compacts_after(64));
    CHECK(compacts_after(0, 200));
  }
}

TEST_CASE("the history before a delete goes first, also for a write that waits") {
  SizedHistory history;
  history.add(20);
  history.add(60);
  const auto at = [&](std::int64_t wanted) {
    return history.decide({.quota = {100, 90, 80, wanted, Revision{2}}}).compact_at;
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
    const StoreUse use{.disk = {limit, (230 + puts) * kMegabyte},
                       .file_system_bytes = 760 * kMegabyte};
    return even_history(230 + puts, kMegabyte).decide(recent.guard(use)).compact_at.has_value();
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

TEST_CASE("without memory, a delete's values go only when its tombstones can go too") {
  mvcc::KeyIndex index;
  const auto key = [](std::int64_t number) { return std::to_string(number); };
  for (std::int64_t row = 1; row <= 1000; ++row) index.put(key(row), Revision{2}, RowNumber{row});
  for (std::int64_t row = 1; row <= 1000; ++row) {
    index.remove(key(row), Revision{3}, RowNumber{1000 + row});
  }
  const auto compaction = [&] {
    const auto used = static_cast<std::int64_t>(index.memory_bytes());
    const StoreUse use{.memory = {used - 1000, used, index.ledger().history().memory}};
    return decide_by_size(use, index.ledger(), index.last_revision()).compact_at;
  };
  CHECK_FALSE(compaction());
  index.put("later", Revision{4}, RowNumber{2001});
  CHECK(compaction() == Revision{4});
}

TEST_CASE(
    "the ledger counts revisions and leases, and a compaction frees them when it is applied") {
  SizedMember member{SizedMember::Mode::never};
  const auto used = [&, empty = member.quota().use().quota.used_bytes] {
    return member.quota().use().quota.used_bytes - empty;
  };
  member.put("key", "first");
  member.put("key", "second");
  member.grant_lease(7);
  member.run();
  CHECK(used() == 32 + 33 + 24);
  member.compact(3);
  member.run_without_backend();
  REQUIRE(member.replica->is_compacting());
  CHECK(used() == 33 + 24);
}

TEST_CASE("live data is the cause from half of the quota on") {
  for (const int live : {45, 55}) {
    SizedMember member;
    member.insert(live);
    CHECK_FALSE(member.quota().is_mostly_live());
    member.put_share("deleted", 350);
    member.remove("deleted");
    member.run();
    CHECK(member.quota().is_mostly_live() == (live == 55));
  }
}

TEST_CASE("the alarm ends once live data has been below 80% for 20 seconds") {
  for (const int live : {79, 80}) {
    CAPTURE(live);
    SizedMember member;
    member.insert(live);
    member.put_share("deleted", 150);
    member.remove("deleted");
    member.alarm(etcdserverpb::AlarmRequest::ACTIVATE, etcdserverpb::NOSPACE);
    member.run();
    for (int second = 0; second <= 20; ++second) {
      CHECK(member.has_alarm());
      member.tick();
      member.run();
      member.clock.advance(std::chrono::seconds{1});
    }
    CHECK(member.has_alarm() == (live == 80));
  }
}

TEST_CASE("writes beyond the quota wait for the compaction's entry, in their order") {
  SizedMember member;
  member.put_share("old", 900);
  member.remove("old");
  member.run();
  const auto large = member.put_share("key", 200);
  const auto small = member.put("key", "later");
  CHECK(member.quota().use().quota.wanted_bytes == 20'000);
  member.run_without_backend();
  REQUIRE(small->error() == "ok");
  CHECK(large->revision() + 1 == small->revision());
  CHECK(member.replica->is_compacting());
  CHECK_FALSE(member.has_alarm());
}

TEST_CASE("a write that no compaction can help raises the alarm, and costs no history") {
  SizedMember member;
  member.insert(90);
  member.fill("live/0", 2);
  const auto large = member.put_share("large", 100);
  member.run();
  CHECK(large->error() == "etcdserver: mvcc: database space exceeded");
  CHECK(member.has_alarm());
  CHECK(member.replica->store().compacted() < Revision{});
}

TEST_CASE("writes that commit together do not turn the default off") {
  SizedMember member;
  member.fill("key", 300);
  const auto put = member.put("key", "later");
  member.run();
  CHECK(put->error() == "ok");
  CHECK(member.percent() < 100);
}

TEST_CASE("a store that begins a quarter over its quota keeps its history until it fits") {
  for (const int percent : {120, 130}) {
    CAPTURE(percent);
    SizedMember member;
    member.restart_with(10 * SizedMember::kQuota);
    member.fill("key", percent);
    member.restart_with(SizedMember::kQuota);
    CHECK(member.quota().compacts_by_size() == (percent == 120));
    member.compact(20);
    member.run();
    CHECK(member.quota().compacts_by_size() == (percent == 120));
    member.compact(40);
    member.run();
    CHECK(member.quota().compacts_by_size());
  }
}

TEST_CASE("beside a member that counts pages, the history yields to the pages") {
  for (const unsigned level : {1U, membership::kCommandLevel}) {
    CAPTURE(level);
    SizedMember member;
    membership::Member published = *member.replica->state().members().find(MemberId{1});
    published.command_level = level;
    member.replica->proposer().publish(
        publication(published), [](auto&&...) {}, Repeat::freely);
    for (int percent = 1; percent <= 60; ++percent) {
      member.backend.size.used_bytes =
          kEmptyBackendBytes + 2 * member.quota().use().quota.used_bytes;
      member.fill("key", 1);
      member.tick();
      member.run();
    }
    CHECK((member.percent() < 45) == (level == 1));
  }
}

TEST_CASE("in every mode, puts wait while the backend is far behind with its deletions") {
  BackloggedMember member;
  const auto put = member.put("new", "value");
  const auto removal = member.remove("key");
  member.run_without_backend();
  CHECK(put->error() == "none yet");
  CHECK(removal->error() == "ok");
  CHECK(member.quota().is_pressing());
  member.run();
  CHECK(put->error() == "ok");
  CHECK_FALSE(member.has_alarm());
}

TEST_CASE("a waiting put goes on as the compaction deletes rows") {
  DeletionBacklog backlog;
  backlog.add(Revision{5}, 600);
  backlog.add(Revision{9}, 700);
  backlog.note_progress(1000);
  backlog.begin(Revision{5}, 60);
  CHECK(backlog.holds_puts(1000, 449));
  CHECK_FALSE(backlog.holds_puts(1000, 450));
  backlog.note_progress(1030);
  CHECK(backlog.bytes() == 550);
  backlog.end(Revision{5});
  CHECK(backlog.bytes() == 100);
  CHECK_FALSE(backlog.holds_puts(1000, -1000));
}

TEST_CASE("puts go on in step with the deletions, even if others keep the backend behind") {
  BackloggedMember member;
  while (member.backend.writes.front().dropped.empty()) member.backend.write_one();
  std::vector<ResponsePtr> puts;
  for (int each = 0; each < 10; ++each) puts.push_back(member.put_share("key", 5));
  const auto count_done = [&] {
    member.run_without_backend();
    return std::ranges::count_if(puts, [](const ResponsePtr& put) { return put->is_there(); });
  };
  CHECK(count_done() == 0);
  member.replica->backend_advanced(
      {.last_row = member.backend.last_row(), .durable = {}, .size = {}, .dropped_rows = 4});
  CHECK(count_done() == 4);
  CHECK(member.quota().is_pressing());
}

TEST_CASE("committed entries wait if their compactions outrun the deletions") {
  // The member admits all entries before it applies the first, as if another had proposed them.
  const auto is_last_applied = [](std::initializer_list<int> percents) {
    SizedMember member{SizedMember::Mode::never};
    std::int64_t revision = member.replica->store().revision().value();
    for (const int percent : percents) {
      for (int each = 0; each < percent; ++each) member.put_share("key", 10);
      member.compact(revision += percent);
    }
    const auto last = member.remove("key");
    member.run_without_backend();
    const bool is_applied = last->is_there();
    CHECK((is_applied || member.quota().is_pressing()));
    member.run();
    CHECK(last->error() == "ok");
    return is_applied;
  };
  CHECK_FALSE(is_last_applied({80, 55}));
  CHECK(is_last_applied({60, 55}));
  CHECK(is_last_applied({300, 45}));
}

TEST_CASE("a write that has waited in vain, or lost its caller, is never applied") {
  BackloggedMember member;
  const auto withdrawn = member.put("withdrawn", "value");
  member.replica->proposer().withdraw(member.replica->proposer().last_proposed());
  const auto late = member.put("late", "value");
  member.clock.advance(member.options.config.request_timeout());
  member.run_without_backend();
  CHECK(withdrawn->is_there());
  CHECK(late->error() == "etcdserver: request timed out");
  member.run();
  CHECK(member.replica->store().index().live_keys() == 1);
  CHECK_FALSE(member.has_alarm());
}
