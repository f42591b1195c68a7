#include "server/metrics/recent_fsyncs.h"

#include <cmath>
#include <memory>

#include <doctest/doctest.h>

#include "server/metrics/storage_metrics.h"

using namespace std::chrono_literals;

namespace {

struct LineCounter final : quorate::LogSink {
  void write(quorate::LogLevel, const quorate::LogMessage&, quorate::LogFields) override {
    ++lines;
  }
  int lines = 0;
};

struct FsyncScene {
  void add(int count, std::chrono::nanoseconds took) {
    for (int i = 0; i < count; ++i) fsyncs.add(took, now);
  }
  void pass(std::chrono::seconds time) { fsyncs.tick(now += time); }
  [[nodiscard]] bool is_slow() const { return disk.wal_is_slow.value() == 1; }

  quorate::metrics::Registry registry;
  quorate::metrics::Disk disk{registry};
  std::shared_ptr<LineCounter> sink = std::make_shared<LineCounter>();
  quorate::metrics::RecentFsyncs fsyncs{disk, {sink, quorate::LogLevel::warn}};
  quorate::Clock::Steady now;
};

}  // namespace

TEST_CASE_FIXTURE(FsyncScene, "a disk is slow if most fsyncs are, but not after a single one") {
  add(1, 30s);
  CHECK(!is_slow());
  add(1, 501ms);
  CHECK(is_slow());
  add(2, 500ms);
  CHECK(!is_slow());
}

TEST_CASE_FIXTURE(FsyncScene, "only the fsyncs of the last minute count") {
  CHECK(std::isnan(disk.wal_recent_fsync.value()));
  add(6, 0s);
  pass(30s);
  add(2, 1s);
  pass(29s);
  CHECK(!is_slow());
  CHECK(disk.wal_recent_fsync.value() == 0.25);
  pass(1s);
  CHECK(is_slow());
  CHECK(disk.wal_recent_fsync.value() == 1);
  pass(30s);
  CHECK(!is_slow());
  CHECK(std::isnan(disk.wal_recent_fsync.value()));
}

TEST_CASE_FIXTURE(FsyncScene, "slow fsyncs make one line in ten seconds") {
  add(1, 500ms);
  CHECK(sink->lines == 0);
  add(3, 1s);
  pass(9s);
  add(1, 1s);
  CHECK(sink->lines == 1);
  pass(1s);
  add(1, 1s);
  CHECK(sink->lines == 2);
}
