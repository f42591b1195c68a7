// Released entries stay readable for followers that lag.
#include <algorithm>
#include <string>

#include "tests/unit/wal/log_host.h"

using namespace quorate;
using namespace quorate::wal;

namespace {

std::string data_of(std::uint64_t term, std::uint64_t index) {
  return std::to_string(term) + '/' + std::to_string(index) + std::string(2000, 'x');
}

struct KeepingLog {
  void write(std::uint64_t term, std::uint64_t first, std::uint64_t last) {
    for (auto index = first; index <= last; ++index) {
      host.append(*wal, entries({entry(term, index, data_of(term, index))}));
    }
  }
  void release(std::uint64_t index, std::optional<Index> kept_after) {
    wal->keep_after(kept_after);
    wal->release(Index{index});
    host.run();
  }
  // Fetches in small parts, as a leader does. False if a part is missing.
  bool has(std::uint64_t term, std::uint64_t first, std::uint64_t last) {
    for (bool is_there = true; first <= last;) {
      wal->fetch({MemberId{2}, Index{first}, Index{last}, Term{term}, 7000}, [&](const auto& part) {
        is_there = part.has_value();
        if (!is_there) return;
        CHECK(part->size() == std::min<std::uint64_t>(3, last - first + 1));
        for (const raft::Entry& each : *part) {
          CHECK(each == entry(term, first, data_of(term, first)));
          ++first;
        }
      });
      host.run();
      if (!is_there) return false;
    }
    return true;
  }
  std::size_t kept_files() { return read_directory(host.disk, kDir).value().kept.size(); }

  LogHost host;
  std::unique_ptr<Wal> wal = host.create();
};

}  // namespace

TEST_CASE("released entries can be fetched until they are no longer kept") {
  KeepingLog log;
  log.write(1, 1, 200);
  log.release(190, Index{50});
  CHECK(log.has(1, 51, 200));
  CHECK_FALSE(log.has(1, 10, 20));
  log.release(190, Index{120});
  CHECK_FALSE(log.has(1, 51, 60));
  CHECK(log.has(1, 121, 200));
  log.write(1, 201, 240);
  CHECK(log.has(1, 201, 240));
  log.release(190, std::nullopt);
  CHECK(log.kept_files() == 0);
}

TEST_CASE("kept segments stay if they are needed again before they are recycled") {
  KeepingLog log;
  log.write(1, 1, 200);
  log.release(190, Index{50});
  log.wal->keep_after(std::nullopt);
  log.release(190, Index{50});
  CHECK(log.has(1, 51, 200));
}

TEST_CASE("a fetch passes over the entries that a later leader has overwritten") {
  KeepingLog log;
  log.write(1, 1, 60);
  log.write(2, 20, 90);
  log.release(85, Index{0});
  CHECK(log.has(1, 1, 19));
  CHECK(log.has(2, 20, 90));
  CHECK(log.has(2, 55, 70));
}

TEST_CASE("a start neither reads nor keeps the kept segments") {
  KeepingLog log;
  log.write(1, 1, 200);
  log.release(190, Index{0});
  REQUIRE(log.kept_files() > 5);
  log.wal.reset();
  log.host.cut_power();
  const Contents contents = log.host.reopen();
  CHECK(contents.start_index > Index{170});
  CHECK(contents.entries.back().index == Index{200});
  CHECK(contents.ignored_files.empty());
  CHECK(log.kept_files() == 0);
}

TEST_CASE("a failed read ends the fetch but not the log") {
  KeepingLog log;
  log.write(1, 1, 12);
  for (std::uint64_t n = 1;; ++n) {
    CAPTURE(n);
    std::string outcome;
    const auto before = log.host.disk.operations();
    log.host.disk.fail_at(n, sim::FakeDisk::Failing::once);
    log.wal->fetch({MemberId{2}, Index{1}, Index{12}, Term{1}, 100'000}, [&](const auto& part) {
      outcome = part ? std::to_string(part->size()) : part.error().message;
    });
    log.host.run();
    log.host.disk.stop_failing();
    if (log.host.disk.operations() < before + n) {
      CHECK(outcome == "12");
      CHECK(n > 4);
      break;
    }
    CHECK(outcome.ends_with("Input/output error"));
  }
  log.write(1, 13, 13);
  CHECK(log.has(1, 1, 13));
}

TEST_CASE("a fetch delivers no corrupt entry") {
  KeepingLog log;
  log.write(1, 1, 12);
  const std::string path = kDir + "/" + segment_name(1);
  std::string bytes = log.host.disk.bytes(path);
  bytes.at(bytes.find("1/2xxx")) = '7';
  log.host.disk.put(path, bytes);
  CHECK(log.has(1, 1, 1));
  CHECK_FALSE(log.has(1, 2, 3));
}

TEST_CASE("the next start removes the kept segments that a failed start has left") {
  KeepingLog log;
  log.write(1, 1, 12);
  log.release(11, Index{0});
  REQUIRE(log.kept_files() > 0);
  log.wal.reset();
  const Image files = log.host.image();
  const Contents expected = log.host.reopen();
  for (std::uint64_t n = 1;; ++n) {
    CAPTURE(n);
    log.host.load(files);
    log.host.disk.fail_at(n, sim::FakeDisk::Failing::once);
    const bool has_failed = Wal::open(log.host.around(), log.host.options).has_error();
    log.host.disk.stop_failing();
    if (has_failed) CHECK(same_log(log.host.reopen(), expected));
    CHECK(log.kept_files() == 0);
    if (!has_failed) break;
  }
}
