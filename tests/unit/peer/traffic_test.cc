#include "server/peer/base/traffic.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::peer;
using std::chrono::milliseconds;

namespace {

raft::Message append_of(std::size_t bytes) {
  raft::Message out{.type = raft::MessageType::append};
  out.entries.push_back({.data = SharedBytes{std::string(bytes, 'x')}});
  return out;
}

}  // namespace

TEST_CASE("latencies of 1, 2, 3 and 4 ms have their average, deviation and ends") {
  AppendLatency latency;
  CHECK(latency.standard_deviation() == 0);
  for (const int each : {3, 1, 4, 2}) latency.accepted(milliseconds{each});
  latency.failed();
  CHECK(latency.successes() == 4);
  CHECK(latency.failures() == 1);
  CHECK(latency.current() == 2);
  CHECK(latency.average() == doctest::Approx{2.5});
  CHECK(latency.standard_deviation() == doctest::Approx{1.118034});  // the root of 5/4
  CHECK(latency.minimum() == 1);
  CHECK(latency.maximum() == 4);
}

TEST_CASE("rates are those of appends within the last second") {
  AppendRate rate;
  const EventLoop::Instant begin{std::chrono::hours{1}};
  rate.count({.type = raft::MessageType::heartbeat}, begin);
  CHECK(rate.total() == 0);
  rate.count(append_of(1000), begin);
  CHECK(rate.total() == 1);
  CHECK(rate.per_second(begin).messages == 0);  // no time has passed yet
  for (int i = 1; i <= 10; ++i) rate.count(append_of(1000), begin + milliseconds{100} * i);
  const auto end = begin + milliseconds{1000};
  CHECK(rate.per_second(end).messages == doctest::Approx{11});
  CHECK(rate.per_second(end).bytes > 11'000);
  CHECK(rate.per_second(end).bytes < 13'000);
  CHECK(rate.per_second(end + milliseconds{1001}).messages == 0);
  CHECK(rate.total() == 11);
}

TEST_CASE("a rate forgets old messages but counts them all") {
  AppendRate rate;
  const EventLoop::Instant begin{std::chrono::hours{1}};
  rate.count(append_of(1), begin - std::chrono::minutes{10});
  for (int i = 0; i < 200; ++i) rate.count(append_of(1), begin + milliseconds{i});
  CHECK(rate.total() == 201);
  CHECK(rate.per_second(begin + milliseconds{200}).messages > 1000);
}
