// Every operation of the disk fails once, one after the other.
#include <optional>
#include <string>

#include "server/wal/live_copy.h"
#include "server/wal/new_log.h"
#include "tests/unit/wal/log_host.h"
#include "tests/unit/wal/workload.h"

using namespace quorate;
using namespace quorate::wal;
using sim::FakeDisk;

namespace {

// Fills, rolls over and recycles a few segments, one batch after the other.
struct Script {
  LogHost host;
  ModelLog acknowledged;
  ModelLog asked;

  void run() {
    auto made = Wal::create(host.around(), host.options, kIdentity);
    if (!made) return;
    const auto wal = std::move(*made);
    for (std::uint64_t i = 1; i <= 24 && host.stopped.empty(); ++i) {
      auto batch = entries({entry(1, i, std::string(2500, 'f'))});
      if (i % 5 == 0) batch.hard_state = raft::HardState{Term{1}, MemberId{2}, Index{i - 1}};
      append(*wal, std::move(batch));
      if (i % 8 != 0) continue;
      wal->release(Index{i - 2});
      acknowledged.release(Index{i - 2});
      asked.release(Index{i - 2});
    }
    host.run();
  }

  void append(Wal& wal, raft::Persist batch) {
    asked.append(batch);
    auto after = asked;
    wal.append(std::move(batch), [this, after](const WriteStats&) {
      REQUIRE(host.stopped.empty());
      acknowledged = after;
    });
    host.run();
  }

  void check_log() {
    if (!Wal::exists(host.disk, kDir)) {
      CHECK(acknowledged.last_index() == Index{0});
      return;
    }
    const auto contents = host.open().contents;
    const auto difference = acknowledged.difference(contents);
    if (!difference.empty()) CHECK(asked.difference(contents) == "");
  }
};

// Runs `work` while its nth operation fails. Returns nothing if it has fewer operations.
template <class Work>
std::optional<Status> with_failure(FakeDisk& disk, std::uint64_t n, const Work& work) {
  const auto before = disk.operations();
  disk.fail_at(n, FakeDisk::Failing::once);
  Status status = work();
  disk.stop_failing();
  if (!status) CHECK(status.error().message.ends_with("Input/output error"));
  if (disk.operations() >= before + n) return status;
  CHECK(status.has_value());
  CHECK(n > 5);
  return std::nullopt;
}

// Needs a second segment.
raft::Persist large_batch(std::uint64_t index) {
  return entries({entry(1, index, std::string(10'000, 'f'))});
}

}  // namespace

TEST_CASE("after any failed operation, no acknowledged write is lost and no more follow") {
  for (const bool is_power_cut : {false, true}) {
    std::uint64_t stops = 0;
    for (std::uint64_t n = 1;; ++n) {
      CAPTURE(is_power_cut);
      CAPTURE(n);
      Script script;
      script.host.disk.fail_at(n, FakeDisk::Failing::from_then_on);
      const auto before = script.host.disk.operations();
      script.run();
      script.host.disk.stop_failing();
      if (script.host.disk.operations() < before + n) break;
      if (!script.host.stopped.empty()) ++stops;
      is_power_cut ? script.host.cut_power() : script.host.end_process();
      script.check_log();
    }
    CHECK(stops > 80);
  }
}

TEST_CASE("one failed operation stops the log, unless it was only about a preallocated file") {
  std::uint64_t stops = 0;
  std::uint64_t went_on = 0;
  for (std::uint64_t n = 1;; ++n) {
    CAPTURE(n);
    Script script;
    std::string failed;
    const auto at = script.host.disk.operations() + n;
    script.host.disk.trace = [&](const std::string& line) {
      if (script.host.disk.operations() == at) failed = line;
    };
    script.host.disk.fail_at(n, FakeDisk::Failing::once);
    script.run();
    if (failed.empty()) break;
    const bool was_created = script.asked.last_index() > Index{0};
    if (!was_created) continue;
    if (script.host.stopped.empty()) {
      ++went_on;
      CHECK(failed.find("spare-") != std::string::npos);
      CHECK(script.acknowledged.last_index() == Index{24});
    } else {
      ++stops;
      CHECK(script.host.stopped.find(failed) != std::string::npos);
    }
    script.host.cut_power();
    script.check_log();
  }
  CHECK(stops > 60);
  CHECK(went_on > 3);
}

TEST_CASE("while opening any operation may fail, and the next start finds the same") {
  Script script;
  script.run();
  const auto files = script.host.image();
  const auto expected = script.host.reopen();
  for (std::uint64_t n = 1;; ++n) {
    CAPTURE(n);
    script.host.load(files);
    script.host.disk.fail_at(n, FakeDisk::Failing::once);
    const bool failed = Wal::open(script.host.around(), script.host.options).has_error();
    script.host.disk.stop_failing();
    if (!failed && n > 1) break;  // operation 1 only checks whether there is a log
    script.host.cut_power();
    CHECK(same_log(script.host.open().contents, expected));
  }
}

TEST_CASE("a live copy reports any failed operation and leaves its source alone") {
  LogHost host;
  const auto wal = host.create();
  host.append(*wal, large_batch(1));
  const Image source = host.image();
  for (std::uint64_t n = 1;; ++n) {
    CAPTURE(n);
    host.options.dir = "/data/copy-" + std::to_string(n);
    const auto copied = with_failure(
        host.disk, n, [&] { return copy_live_log(host.disk, kDir, host.options.dir); });
    CHECK(host.image() == source);
    if (!copied) break;
    CHECK(copied->has_error());
  }
  REQUIRE(host.disk.sync_dir("/data").has_value());
  host.cut_power();
  CHECK(host.open().contents.entries == large_batch(1).entries);
}

TEST_CASE("a live copy fails if a segment shrinks after it was checked") {
  LogHost host;
  const auto wal = host.create();
  host.append(*wal, entries({entry(1, 1)}));
  const std::string path = kDir + "/" + segment_name(1);
  int opens = 0;
  host.disk.trace = [&](const std::string& line) {
    if (line == "open " + path && ++opens == 2) host.disk.put(path, "short");
  };
  const Status copied = copy_live_log(host.disk, kDir, "/data/copy");
  host.disk.trace = nullptr;
  REQUIRE(copied.has_error());
  CHECK(copied.error().code == Code::data_loss);
}

TEST_CASE("a new log is durable unless a failed operation is reported") {
  for (std::uint64_t n = 1;; ++n) {
    CAPTURE(n);
    LogHost host;
    const auto written = with_failure(host.disk, n, [&] {
      return write_new_log(host.disk, host.clock, host.options, kIdentity, large_batch(1));
    });
    if (written && written->has_error()) continue;
    REQUIRE(host.disk.sync_dir("/data").has_value());
    host.cut_power();
    CHECK(host.open().contents.entries == large_batch(1).entries);
    if (!written) break;
  }
}

TEST_CASE("a failed append to a closed log loses nothing and can be repeated") {
  for (std::uint64_t n = 1;; ++n) {
    CAPTURE(n);
    LogHost host;
    host.append(*host.create(), entries({entry(1, 1)}));
    host.end_process();
    const auto append = [&] {
      return append_to_closed_log(host.disk, host.clock, host.options, large_batch(2));
    };
    const auto appended = with_failure(host.disk, n, append);
    if (appended && appended->has_error()) REQUIRE(append().has_value());
    host.cut_power();
    CHECK(indexes(host.open().contents) == std::vector<std::uint64_t>{1, 2});
    if (!appended) break;
  }
}

TEST_CASE("on a full disk the log waits, and goes on when there is space") {
  LogHost host;
  host.options.segment_bytes_first = 32 * 1024;
  auto wal = host.create();
  host.disk.set_capacity(32 * 1024 + 5000);  // a part of the second segment
  std::uint64_t acknowledged = 0;
  for (std::uint64_t i = 1; i <= 20; ++i) {
    wal->append(entries({entry(1, i, std::string(3000, 'f'))}),
                [&, i](const WriteStats&) { acknowledged = i; });
    host.run();
    if (i == 6) CHECK(!host.disk.has(kDir + "/spare-0"));  // begun, failed, and removed
  }
  CHECK(acknowledged == 9);  // as many as fit into the first segment
  CHECK(host.stopped.empty());
  wal->tick();
  host.run();
  CHECK(acknowledged == 9);
  host.disk.set_capacity(1 << 20);
  wal->tick();
  host.run();
  CHECK(acknowledged == 20);
  CHECK(host.reopen().entries.size() == 20);
}

TEST_CASE("writes that a full disk held up are gone after a restart, and the log goes on") {
  LogHost host;
  host.options.segment_bytes_first = 32 * 1024;
  auto wal = host.create();
  host.disk.set_capacity(32 * 1024);
  for (std::uint64_t i = 1; i <= 20; ++i) {
    wal->append(entries({entry(1, i, std::string(3000, 'f'))}), [](const WriteStats&) {});
    host.run();
  }
  wal.reset();
  host.end_process();
  auto opened = host.open();
  CHECK(indexes(opened.contents).size() == 9);
  host.disk.set_capacity(1 << 20);
  host.append(*opened.wal, entries({entry(1, 10, std::string(3000, 'f'))}));
  CHECK(host.reopen().entries.size() == 10);
}

TEST_CASE("a disk with little space left gets a small segment") {
  LogHost host;
  host.options.segment_bytes_first = 8 * 1024;
  host.options.segment_bytes_max = 64 * 1024;
  auto wal = host.create();
  for (std::uint64_t i = 1; i <= 20; ++i) {
    host.append(*wal, entries({entry(1, i, std::string(3000, 'f'))}));
  }
  host.disk.set_capacity(host.disk.used() + 10'000);
  for (std::uint64_t i = 21; i <= 34; ++i) {
    host.append(*wal, entries({entry(1, i, std::string(3000, 'f'))}));
  }
  CHECK(host.segments().back().bytes == 8 * 1024);
}

TEST_CASE("a disk without space for a rename does not stop the log") {
  LogHost host;
  host.options.segment_bytes_first = 8 * 1024;
  host.options.segment_bytes_max = 64 * 1024;
  auto wal = host.create();
  std::uint64_t last = 0;
  while (last < 100) host.append(*wal, large_batch(++last));
  wal->keep_after(Index{0});
  wal->release(Index{30});
  host.run();
  host.disk.set_space_for_renames(false);

  SUBCASE("released segments are removed, even those that a follower needs") {
    SUBCASE("recycled") {
      wal->keep_after(std::nullopt);
    }
    SUBCASE("kept") {}
    wal->release(Index{last});
    host.run();
    CHECK(host.disk.used() <= 2 * 64 * 1024);
  }
  SUBCASE("a large segment stays in use") {
    wal->limit_segments(8 * 1024);
    host.run();
    CHECK(host.segments().back().bytes == 64 * 1024);
    host.append(*wal, entries({entry(1, ++last, "fits")}));
  }
  SUBCASE("a write waits for its segment") {
    wal->append(entries({entry(1, last + 1, std::string(60'000, 'f'))}),
                [&](const WriteStats&) { ++last; });
    host.run();
    CHECK(last == 100);
    CHECK(host.disk.used() == wal->disk_bytes());
  }

  REQUIRE(host.stopped == "");
  host.disk.set_space_for_renames(true);
  wal->tick();
  host.run();
  host.append(*wal, large_batch(++last));
  wal.reset();
  host.cut_power();
  CHECK(indexes(host.open().contents).back() == last);
}

TEST_CASE("a disk without space to sync the directory neither stops the log nor loses a write") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    LogHost host{seed};
    Rng rng{seed};
    auto wal = host.create();
    std::uint64_t asked = 0;
    std::uint64_t acknowledged = 0;
    for (int step = 0; step < 60; ++step) {
      if (rng.chance(1, 6)) host.disk.set_space_for_directory_syncs(rng.chance(1, 2));
      if (rng.chance(1, 6)) wal->release(Index{acknowledged});
      if (rng.chance(1, 12)) wal->keep_after(Index{rng.chance(1, 2) ? 0 : acknowledged});
      if (rng.chance(1, 12)) wal->limit_segments(rng.chance(1, 2) ? 8 * 1024 : 32 * 1024);
      if (rng.chance(1, 3)) wal->tick();
      wal->append(entries({entry(1, ++asked, std::string(3000, 'f'))}),
                  [&](const WriteStats&) { ++acknowledged; });
      host.run();
    }
    host.disk.set_space_for_directory_syncs(true);
    if (seed % 2 == 0) {  // otherwise the power fails first
      wal->tick();
      host.run();
      CHECK(acknowledged == asked);
    }
    REQUIRE(host.stopped == "");
    host.cut_power();
    const Contents contents = host.open().contents;
    CHECK(contents.start_index.value() + contents.entries.size() >= acknowledged);
  }
}

TEST_CASE("released segments are freed once the directory can be synced again") {
  LogHost host;
  const auto wal = host.create();
  for (std::uint64_t i = 1; i <= 30; ++i) host.append(*wal, large_batch(i));
  const std::size_t segments = host.segments().size();
  host.disk.set_space_for_directory_syncs(false);
  wal->release(Index{30});
  host.run();
  CHECK(host.segments().size() == segments - 1);  // a second one could leave a gap
  host.append(*wal, state(2, 0, 30));
  host.disk.set_space_for_directory_syncs(true);
  wal->tick();
  host.run();
  CHECK(host.segments().size() == 1);
}

TEST_CASE("a limit on the segments frees large files, also while the log is busy") {
  LogHost host;
  host.options.segment_bytes_first = 8 * 1024;
  host.options.segment_bytes_max = 1024 * 1024;
  auto wal = host.create();
  std::uint64_t last = 0;
  const auto append = [&] {
    host.append(*wal, entries({entry(1, ++last, std::string(3000, 'f'))}));
  };
  while (host.segments().back().bytes < 512 * 1024) append();
  host.disk.set_capacity(host.disk.used());
  wal->limit_segments(16 * 1024);
  for (int i = 0; i < 100; ++i) {
    wal->release(Index{last});
    host.run();
    REQUIRE(wal->disk_bytes() <= 64 * 1024);
    append();
  }
  CHECK(indexes(host.reopen()).back() == last);
}

TEST_CASE("a log that is quiet again frees the space of a busy time") {
  LogHost host;
  host.options.segment_bytes_first = 8 * 1024;
  host.options.segment_bytes_max = 1024 * 1024;
  auto wal = host.create();
  std::uint64_t last = 0;
  while (host.segments().back().bytes < 512 * 1024) {
    host.append(*wal, entries({entry(1, ++last, std::string(3000, 'f'))}));
  }
  wal->release(Index{last});
  for (int second = 0; second < 10; ++second) {
    wal->tick();
    host.run();
  }
  CHECK(wal->disk_bytes() <= 64 * 1024);
  host.append(*wal, entries({entry(1, last + 1, "more")}));
  const auto contents = host.reopen();
  CHECK(contents.start_index == Index{last});
  CHECK(indexes(contents) == std::vector<std::uint64_t>{last + 1});
}

TEST_CASE("a log that has shrunk in vain keeps its files until a pause takes 30 seconds") {
  LogHost host;
  host.options.segment_bytes_max = 1024 * 1024;
  host.options.segment_bytes_first = 8 * 1024;
  auto wal = host.create();
  std::uint64_t last = 0;
  const auto burst = [&] {
    for (int i = 0; i < 200; ++i) {
      host.append(*wal, entries({entry(1, ++last, std::string(3000, 'f'))}));
    }
    wal->release(Index{last});
  };
  const auto bytes_after = [&](int seconds) {
    for (int second = 0; second < seconds; ++second) {
      wal->tick();
      host.run();
    }
    return wal->disk_bytes();
  };
  burst();
  CHECK(bytes_after(10) <= 64 * 1024);
  for (int i = 0; i < 3; ++i) {
    burst();
    CHECK(bytes_after(25) >= 512 * 1024);
  }
  CHECK(bytes_after(10) <= 64 * 1024);
}
