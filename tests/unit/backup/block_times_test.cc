#include "server/backup/block_times.h"

#include <doctest/doctest.h>

namespace quorate::backup {
namespace {

struct SampleTimes {
  using Block = std::pair<std::int64_t, Timing>;
  static mvcc::Second at(std::int64_t second) { return mvcc::Second{std::chrono::seconds{second}}; }

  Block next(const replica::BackendBatch& batch) {
    const auto [time, timing] = times.next(batch, at(now));
    return {time.time_since_epoch() / std::chrono::seconds{1}, timing};
  }
  Block with_time(std::int64_t second) {
    replica::BackendBatch batch;
    batch.time = at(second);
    return next(batch);
  }
  Block with_arrival(std::int64_t second) {
    replica::BackendBatch batch;
    batch.arrived = at(second);
    return next(batch);
  }

  std::int64_t now = 1000;
  BlockTimes times;
};

TEST_CASE_FIXTURE(SampleTimes, "a block has the time of its entries, and times do not go back") {
  times.continue_from(at(90));
  CHECK(next({}) == Block{90, Timing::exact});
  CHECK(with_time(100) == Block{100, Timing::exact});
  CHECK(with_time(99) == Block{100, Timing::exact});
  CHECK(with_time(200) == Block{200, Timing::exact});
}

TEST_CASE_FIXTURE(SampleTimes, "a clock that was ahead does not hold the times of later blocks") {
  times.continue_from(at(5000));
  CHECK(with_time(100) == Block{100, Timing::exact});
}

TEST_CASE_FIXTURE(SampleTimes, "entries without a time are late unless they are known to be new") {
  CHECK(with_arrival(0) == Block{1000, Timing::late});
  CHECK(with_time(100) == Block{100, Timing::exact});
  CHECK(with_arrival(990) == Block{1000, Timing::late});
  CHECK(with_arrival(999) == Block{1000, Timing::prompt});
  now = 1002;
  CHECK(with_arrival(0) == Block{1002, Timing::prompt});
  now = 1004;
  CHECK(with_arrival(0) == Block{1004, Timing::late});
}

}  // namespace
}  // namespace quorate::backup
