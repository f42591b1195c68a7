// Wal::seal() and Wal::erase_sealed().
#include <algorithm>
#include <optional>
#include <string>

#include "server/wal/new_log.h"
#include "tests/unit/wal/log_host.h"

using namespace quorate;
using namespace quorate::wal;

namespace {

const raft::HardState kVoted{Term{3}, MemberId{2}, Index{20}};

// Entries 1 to 20 hold a secret, and some of their segments are recycled. Entry 21 is the witness.
struct UsedLog {
  explicit UsedLog(std::uint64_t seed = 1) : host{seed} {
    for (std::uint64_t i = 1; i <= 20; ++i) {
      host.append(*wal, entries({entry(2, i, std::string(5000, 'f') + "secret secret")}));
    }
    wal->release(Index{16});
    host.append(*wal, entries(tail));
    host.append(*wal, state(3, 2, 20));
  }

  // Both return nothing if the WAL has stopped.
  std::optional<Result<Index>> seal() {
    std::optional<Result<Index>> result;
    wal->seal([&](Result<Index> last) { result = std::move(last); });
    host.run();
    return result;
  }
  std::optional<Status> erase() {
    std::optional<Status> result;
    wal->erase_sealed([&](Status erased) { result = std::move(erased); });
    host.run();
    return result;
  }
  bool has_secret(std::string_view in_name = "") {
    return std::ranges::any_of(host.image(), [&](const auto& file) {
      return file.first.find(in_name) != std::string::npos &&
             file.second.find("secret") != std::string::npos;
    });
  }

  const std::vector<raft::Entry> tail{entry(2, 21), entry(3, 22, "")};
  LogHost host;
  std::unique_ptr<Wal> wal = host.create();
};

}  // namespace

TEST_CASE_FIXTURE(UsedLog, "an erasure leaves only the hard state and the witness") {
  REQUIRE(has_secret("spare"));
  SUBCASE("in an open log") {
    CHECK(seal().value().value() == Index{22});
    CHECK(erase().value().has_value());
  }
  SUBCASE("in a closed log") {
    host.end_process();
    CHECK(erase_closed_log(host.disk, host.clock, host.options, Index{19}).has_error());
    CHECK(erase_closed_log(host.disk, host.clock, host.options, Index{20}).has_value());
  }
  host.cut_power();
  CHECK_FALSE(has_secret());
  const Contents contents = host.open().contents;
  CHECK(contents.hard_state == kVoted);
  CHECK(contents.start_index == Index{20});
  CHECK(contents.start_term == Term{2});
  CHECK(contents.entries == tail);
}

TEST_CASE_FIXTURE(UsedLog, "an erasure keeps the entries that came after the seal") {
  REQUIRE(seal().value().has_value());
  std::vector<raft::Entry> expected;
  SUBCASE("with a later witness") {
    expected = {entry(3, 23), entry(3, 24)};
    host.append(*wal, entries(expected));
  }
  SUBCASE("without one") {
    expected = {tail[0], tail[1], entry(4, 23, "")};
    host.append(*wal, entries({expected.back()}));
  }
  CHECK(erase().value().has_value());
  host.cut_power();
  CHECK_FALSE(has_secret());
  CHECK(host.open().contents.entries == expected);
}

TEST_CASE_FIXTURE(UsedLog, "an erasure removes segments that end with overwritten entries") {
  for (std::uint64_t i = 23; i <= 40; ++i) {
    host.append(*wal, entries({entry(3, i, std::string(5000, 'f') + "secret secret")}));
  }
  host.append(*wal, entries({entry(4, 23, ""), entry(4, 24)}));
  CHECK(seal().value().value() == Index{24});
  CHECK(erase().value().has_value());
  CHECK_FALSE(has_secret());
  const Contents contents = host.reopen();
  CHECK(contents.start_term == Term{4});
  CHECK(contents.entries == std::vector{entry(4, 24)});
}

TEST_CASE_FIXTURE(UsedLog, "an erasure leaves kept entries, and they are not recycled later") {
  wal->keep_after(Index{18});
  REQUIRE(seal().value().has_value());
  CHECK(erase().value().has_error());
  CHECK(has_secret(".kept"));
  wal->keep_after(std::nullopt);
  host.run();
  CHECK_FALSE(has_secret());
}

TEST_CASE_FIXTURE(UsedLog, "a full disk fails a seal, and the log goes on") {
  host.disk.set_capacity(1);
  CHECK(seal().value().error().code == Code::resource_exhausted);
  CHECK(host.stopped.empty());
  host.disk.set_capacity(UINT64_MAX);
  host.append(*wal, entries({entry(3, 23)}));
  CHECK(host.reopen().entries.back() == entry(3, 23));
}

TEST_CASE("a crash at any operation of an erasure keeps the hard state and the end of the log") {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    for (std::uint64_t n = 1;; ++n) {
      CAPTURE(seed);
      CAPTURE(n);
      UsedLog log{seed};
      log.host.disk.fail_at(n, sim::FakeDisk::Failing::from_then_on);
      const auto sealed = log.seal();
      const bool is_sealed = sealed && sealed->has_value();
      const auto erased = is_sealed ? log.erase() : std::nullopt;
      log.host.disk.stop_failing();
      seed % 4 == 0 ? log.host.end_process() : log.host.cut_power();
      const Contents contents = log.host.open().contents;
      CHECK(contents.hard_state == kVoted);
      CHECK(contents.start_index <= Index{is_sealed ? 20U : 16U});
      REQUIRE(contents.entries.size() >= 2);
      CHECK(std::vector(contents.entries.end() - 2, contents.entries.end()) == log.tail);
      if (!erased) continue;
      CHECK(erased->has_value());
      CHECK(n > 10);
      break;
    }
  }
}
