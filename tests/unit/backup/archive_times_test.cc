#include "server/backup/restore/archive_times.h"

#include <fstream>
#include <set>

#include <doctest/doctest.h>

#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/backup/sample_backups.h"

namespace quorate::backup::testing {
namespace {

Clock::Wall moment(double second) {
  return day(1) + std::chrono::milliseconds{static_cast<std::int64_t>(1000 * second)};
}

class ObjectsInMemory final : public SegmentSource {
 public:
  Result<std::string_view> read(std::span<const Segment> upcoming) override {
    read_numbers.insert(upcoming.front().number);
    if (is_failing) return Error{Code::unavailable, "no key"};
    return std::string_view{contents.at(upcoming.front().number)};
  }
  [[nodiscard]] std::string name_of(const Segment&) const override { return "object"; }

  std::vector<std::string> contents;
  std::set<std::uint64_t> read_numbers;
  bool is_failing = false;
};

// Begins with a snapshot of revision 1 at second 0. The reader's clock shows second 10,000.
struct TimedHistory {
  TimedHistory() { snapshot(0); }

  void snapshot(double second) {
    history.snapshots.push_back({.path = {}, .point = {index, revision, moment(second)}});
  }
  void block(replica::BackendBatch batch, double second, Timing timing) {
    batch.applied = index;
    batch.revision = revision;
    if (std::exchange(is_segment_ended, false)) {
      history.segments.push_back({.path = {},
                                  .number = history.segments.size(),
                                  .after = batch.after,
                                  .first_time = moment(second)});
      objects->contents.push_back(encode_segment_header({}));
    }
    history.segments.back().end = {index, revision, moment(second)};
    objects->contents.back() += encode_block(batch, moment(second), writer, timing).bytes;
  }
  void puts(const std::vector<double>& seconds, Timing timing = Timing::exact) {
    for (const double second : seconds) {
      const std::vector rows{backend::testing::put_row(revision.value(), "k", "v")};
      replica::BackendBatch batch = backend::testing::batch_of(rows, 0);
      batch.after = index;
      unarchived_put();
      block(std::move(batch), second, timing);
    }
  }
  void lease(double second) {
    replica::BackendBatch batch;
    batch.after = std::exchange(index, index.next());
    batch.marks.push_back({index, revision, {}, 0, 0});
    batch.changes.push_back({replica::Bucket::lease, "id", "lease"});
    block(std::move(batch), second, Timing::exact);
  }
  void idle(double second) {
    replica::BackendBatch batch;
    batch.after = index;
    block(std::move(batch), second, Timing::exact);
  }
  void unarchived_put() {
    index = index.next();
    revision = revision.next();
  }

  [[nodiscard]] TimePlace place(double second, bool is_bucket) const {
    History written = history;
    for (Segment& each : written.segments) {
      const std::string& content = objects->contents[each.number];
      each.bytes = content.size();
      each.path = segment_path(dir.path(), each.number);
      std::ofstream{each.path, std::ios::binary} << content;
      if (is_bucket) each.source = objects;
    }
    return place_time(
        written, {.time = moment(second), .needs_only_keys = only_keys, .now = moment(10'000)});
  }
  // The index of the state, with "?" if it has a warning, or else the readings.
  [[nodiscard]] std::string outcome(double second, bool is_bucket) const {
    const TimePlace found = place(second, is_bucket);
    if (found.is_unknown) return found.readings;
    return std::to_string(found.earliest.value()) + (found.readings.empty() ? "" : "?");
  }
  [[nodiscard]] std::string at(double second) const {
    CHECK(outcome(second, true) == outcome(second, false));
    return outcome(second, false);
  }

  TempDir dir;
  History history{origin_of(kHistory), {}, {}};
  std::shared_ptr<ObjectsInMemory> objects = std::make_shared<ObjectsInMemory>();
  Index index{1};  // equals the revision, unless a lease is written
  Revision revision{1};
  StartId writer{1};
  bool is_segment_ended = true;
  bool only_keys = false;
};

TEST_CASE_FIXTURE(TimedHistory, "a time in the future leaves only its neighbourhood unknown") {
  puts({100, 20'000, 300, 400});
  CHECK(at(50) == "1");
  CHECK(at(200) == "any revision from 2 to 3");
  CHECK(at(350) == "4");
}

TEST_CASE_FIXTURE(TimedHistory,
                  "idle blocks narrow down when a change with a future time was made") {
  puts({100});
  idle(150);
  puts({20'000});
  idle(250);
  puts({300});
  CHECK(at(120) == "2");
  CHECK(at(200) == "any revision from 2 to 3");
  CHECK(at(270) == "3");
}

TEST_CASE_FIXTURE(TimedHistory, "a reader whose clock is behind can name the archive's times") {
  puts({20'000, 20'100, 20'200});
  CHECK(at(20'150) == "3");
}

TEST_CASE_FIXTURE(TimedHistory, "a time that a clock has passed twice has two readings") {
  puts({100, 200, 300, 180, 250, 400});
  CHECK(at(150) == "2");
  CHECK(at(220) == "any revision from 3 to 5");
  CHECK(at(350) == "6");
}

TEST_CASE_FIXTURE(TimedHistory,
                  "a clock that was behind while nothing changed leaves one reading") {
  puts({100, 300});
  idle(50);
  snapshot(60);
  puts({400});
  CHECK(at(200) == "2");
  CHECK(place(200, false).last_base == Index{2});
}

TEST_CASE_FIXTURE(TimedHistory, "a small correction of the clock causes only a warning") {
  puts({100, 201, 199, 300});
  CHECK(at(200) == "2?");
  CHECK(at(201) == "4");
}

TEST_CASE_FIXTURE(TimedHistory, "the members that write to a bucket may have a skew") {
  puts({100, 210});
  SUBCASE("one member's clock was set back") {
    puts({190, 300});
    CHECK(at(200) == "any revision from 2 to 4");
  }
  SUBCASE("another member goes on") {
    writer = StartId{2};
    puts({190, 300});
    CHECK(outcome(200, true) == "2?");
    CHECK(outcome(200, false) == "any revision from 2 to 4");
  }
}

TEST_CASE_FIXTURE(TimedHistory, "a member that lags is not taken for a wrong clock") {
  puts({100});
  puts({900}, Timing::late);
  unarchived_put();
  snapshot(950);
  puts({200, 300});
  CHECK(at(250) == "5");
}

TEST_CASE_FIXTURE(TimedHistory, "a repeated time does not date a gap or a late block") {
  puts({100});
  puts({900}, Timing::late);
  idle(100);
  unarchived_put();
  idle(100);
  snapshot(950);
  idle(100);
  CHECK(at(500) == "2");
}

TEST_CASE_FIXTURE(TimedHistory, "snapshots without an archive follow the same rule") {
  for (const double second : {100, 300, 150, 400}) {
    unarchived_put();
    snapshot(second);
  }
  CHECK(at(120) == "2");
  CHECK(at(200) == "any revision from 2 to 4");
  CHECK(at(350) == "4");
}

TEST_CASE_FIXTURE(TimedHistory, "two readings of one revision matter only to a restore") {
  puts({100});
  lease(300);
  lease(150);
  puts({400});
  CHECK(at(200).starts_with("the restore point aaaaaaaaaaaa-1-2 or aaaaaaaaaaaa-1-4"));
  only_keys = true;
  CHECK(at(200) == "2");
}

TEST_CASE_FIXTURE(TimedHistory, "the search downloads only where the clock passes or goes back") {
  for (int number = 0; number < 100; ++number) {
    is_segment_ended = true;
    if (number == 20) {
      puts({20'000});
    } else {
      puts({10.0 * number + 1, 10.0 * number + 6});
    }
  }
  CHECK(at(803) == "161");
  CHECK(objects->read_numbers == std::set<std::uint64_t>{19, 20, 21, 79, 80});
  objects->is_failing = true;
  CHECK(outcome(803, true) == "160");  // the restore goes on from there by the times
}

TEST_CASE_FIXTURE(TimedHistory, "a correction is found in a file that begins with a wrong time") {
  puts({100});
  for (const std::vector<double>& seconds :
       {std::vector<double>{5000}, {5001}, {5002, 200, 400, 6000}, {7000}}) {
    is_segment_ended = true;
    puts(seconds);
  }
  CHECK(outcome(300, false) == "any revision from 2 to 6");
}

}  // namespace
}  // namespace quorate::backup::testing
