#include "server/datadir/etcd/etcd_log.h"

#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/sim/fake_disk.h"
#include "tests/unit/datadir/etcd/crafted_log.h"

using namespace quorate;
using namespace quorate::datadir::etcd;
using namespace quorate::datadir::etcd::testing;

namespace {

// "3@1 4@2": index and term of the entries after the newest snapshot. Or the error.
doctest::String entries_in(const std::vector<std::string>& files) {
  sim::FakeDisk disk{Rng{1}};
  REQUIRE(disk.make_dir("/wal").has_value());
  for (std::size_t n = 0; n < files.size(); ++n) {
    disk.put("/wal/" + log_file_name(n, Index{}), files[n]);
  }
  auto log = EtcdLog::read(disk, "/wal", [](std::uint64_t) { return Status{}; });
  if (!log) return log.error().message.c_str();
  const EtcdLog::Snapshot start = log->snapshots().front();
  if (const Status begun = log->start_after(start); !begun) return begun.error().message.c_str();
  std::string text;
  const Status read =
      log->read_entries(start.index, log->last_index(), [&](const raft::Entry& entry) {
        text += (text.empty() ? "" : " ") + std::to_string(entry.index.value()) + "@" +
                std::to_string(entry.term.value()) + std::string{entry.data.view().substr(0, 1)};
        return Status{};
      });
  REQUIRE(read.has_value());
  return text.c_str();
}

}  // namespace

TEST_CASE("a later entry replaces the entry with its index and all after it, across files") {
  CraftedLog log;
  log.entries(1, 2, 1);
  log.entry(3, 1, "old");
  log.entries(4, 5, 1);
  const std::string first = log.cut();
  log.entry(3, 2, "new");
  CHECK(entries_in({first, log.bytes()}) == "1@1 2@1 3@2n");
}

TEST_CASE("the member's own snapshot keeps the entries after it") {
  CraftedLog log;
  log.entries(1, 5, 1);
  log.hard_state(1, 0, 4);
  log.snapshot(3, 1);
  log.entry(6, 1);
  CHECK(entries_in({log.bytes()}) == "4@1 5@1 6@1");
}

TEST_CASE("a snapshot from the leader ends the entries that contradict it") {
  CraftedLog log;
  log.entries(1, 2, 1);
  log.entries(3, 7, 2);
  log.hard_state(3, 0, 2);
  log.snapshot(5, 3);
  SUBCASE("the snapshot counts only once it is committed") {
    CHECK(entries_in({log.bytes()}) == "1@1 2@1 3@2 4@2 5@2 6@2 7@2");
  }
  SUBCASE("no entry follows the snapshot") {
    log.hard_state(3, 0, 5);
    CHECK(entries_in({log.bytes()}) == "");
  }
  SUBCASE("new entries follow the snapshot") {
    log.hard_state(3, 0, 5);
    log.entry(6, 3);
    CHECK(entries_in({log.bytes()}) == "6@3");
  }
}

TEST_CASE("etcd may have deleted old files, but no other part may be missing") {
  CraftedLog log;
  log.entries(1, 2, 1);
  const std::string first = log.cut();
  log.entries(3, 4, 1);
  log.hard_state(1, 0, 4);
  log.snapshot(3, 1);
  const std::string second = log.cut();
  log.entry(5, 1);
  const std::string third = log.cut();
  CHECK(entries_in({second, third}) == "4@1 5@1");
  CHECK(entries_in({third}) == doctest::Contains{"newest snapshot is missing"});
  CHECK(entries_in({first, third}) == doctest::Contains{"does not follow the previous file"});
  CHECK(entries_in({first.substr(0, first.size() - 8), second}) == doctest::Contains{"truncated"});
  log.entry(7, 1);
  CHECK(entries_in({second, third, log.bytes()}) == doctest::Contains{"entry 6 is missing"});
}

TEST_CASE("a log that ends before its commit index is corrupt") {
  CraftedLog log;
  log.entries(1, 2, 1);
  log.hard_state(1, 0, 3);
  CHECK(entries_in({log.bytes()}) == doctest::Contains{"entry 3 is committed"});
}

TEST_CASE("a power cut may keep the later sectors of the last write, but of no earlier write") {
  CraftedLog log;
  log.entry(1, 1);
  log.entry(2, 1, std::string(2000, 'x'));
  log.entry(3, 1);
  log.hard_state(1, 0, 1);
  const auto with_hole = [&] { return std::string{log.bytes()}.replace(512, 512, 512, '\0'); };
  CHECK(entries_in({with_hole()}) == "1@1");
  log.entry(4, 1);
  CHECK(entries_in({with_hole()}) == doctest::Contains{"later writes follow"});
}

TEST_CASE("a WAL that changes between the two passes is refused") {
  CraftedLog first;
  CraftedLog other;
  first.entry(1, 1);
  other.entry(2, 1);
  std::string zeroed = CraftedLog{}.bytes();
  zeroed.resize(first.bytes().size());
  const auto go_on = [](const auto&) { return Status{}; };
  const std::string path = "/" + log_file_name(0, Index{});
  for (const std::string& later : {other.bytes(), zeroed, std::string{}}) {
    sim::FakeDisk disk{Rng{1}};
    REQUIRE(disk.make_dir("/wal").has_value());
    disk.put("/wal" + path, first.bytes());
    auto log = EtcdLog::read(disk, "/wal", go_on);
    REQUIRE(log->start_after(log->snapshots().front()).has_value());
    disk.put("/wal" + path, later);
    const Status read = log->read_entries(Index{}, Index{1}, go_on);
    CHECK(read.error().message.ends_with("was changed while it was read"));
  }
}
