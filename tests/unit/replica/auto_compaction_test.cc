#include "server/replica/space/auto_compaction.h"

#include <string>

#include <doctest/doctest.h>

#include "tests/unit/common/fake_clock.h"

using namespace quorate;
using namespace quorate::replica;
using namespace std::chrono_literals;
using Duty = AutoCompaction::Duty;

namespace {

// pass() advances the time second by second, and the revision by `per_second`. It returns the
// compactions that were requested: "10s:5 " is revision 5 after ten seconds.
struct Run {
  FakeClock clock;
  std::int64_t seconds = 0;
  std::int64_t revision = 1;
  bool succeeds = true;
  Duty duty = Duty::compact;

  std::string pass(AutoCompaction& compaction, std::int64_t time, std::int64_t per_second) {
    std::string asked;
    for (const std::int64_t end = seconds + time; seconds < end; ++seconds) {
      if (const auto at = compaction.poll(Revision{revision}, duty)) {
        asked += std::to_string(seconds) + "s:" + std::to_string(at->value()) + " ";
        if (succeeds) compaction.succeeded(*at);
      }
      clock.advance(1s);
      revision += per_second;
    }
    return asked;
  }
};

constexpr std::int64_t kMinute = 60;
constexpr std::int64_t kHour = 3600;

}  // namespace

TEST_CASE("a short period compacts once per period, up to the revision of a period ago") {
  Run run;
  PeriodicCompaction compaction{10s, run.clock};
  CHECK(run.pass(compaction, 35, 1) == "10s:1 20s:10 30s:20 ");
}

TEST_CASE("a period of hours compacts when it has first passed, and then every hour") {
  Run run;
  PeriodicCompaction compaction{10h, run.clock};
  CHECK(run.pass(compaction, 10 * kHour, 1).empty());
  CHECK(run.pass(compaction, 3 * kHour - 1, 1) == "36000s:1 39600s:3241 43200s:6841 ");
}

TEST_CASE("no compaction runs without new revisions, and the period counts from the last one") {
  Run run;
  PeriodicCompaction compaction{10s, run.clock};
  CHECK(run.pass(compaction, 45, 0) == "10s:1 ");
  // The samples are revision 1 at 45 s and 2 at 46 s. Eleven steps later, 2 is the oldest sample.
  CHECK(run.pass(compaction, 11, 1).empty());
  CHECK(run.pass(compaction, 10, 1) == "57s:2 ");
}

TEST_CASE("a failed compaction is tried again a step later") {
  Run run;
  run.succeeds = false;
  PeriodicCompaction compaction{100s, run.clock};
  CHECK(run.pass(compaction, 121, 1) == "100s:1 110s:1 120s:11 ");
}

TEST_CASE("a follower keeps samples, and goes on with the compactions when it leads") {
  Run run;
  run.duty = Duty::watch;
  PeriodicCompaction compaction{100s, run.clock};
  CHECK(run.pass(compaction, 150, 1).empty());
  run.duty = Duty::compact;
  CHECK(run.pass(compaction, 10, 1) == "150s:41 ");
}

TEST_CASE("revision mode checks every five minutes, and keeps the configured revisions") {
  Run run;
  RevisionCompaction compaction{1000, run.clock};
  CHECK(run.pass(compaction, 5 * kMinute, 2).empty());
  CHECK(run.pass(compaction, 10 * kMinute, 2) == "600s:201 ");
  CHECK(run.pass(compaction, 5 * kMinute, 0) == "900s:801 ");
  CHECK(run.pass(compaction, 20 * kMinute, 0).empty());
  run.duty = Duty::watch;
  CHECK(run.pass(compaction, 20 * kMinute, 1).empty());
}
