// Kills a move at each of its steps, or makes that step fail.
#include "server/datadir/etcd/switch_over.h"

#include <algorithm>
#include <csignal>
#include <sys/wait.h>
#include <unistd.h>

#include <doctest/doctest.h>

#include "common/sys/event_loop.h"
#include "server/datadir/etcd/take_over.h"
#include "server/datadir/etcd/to_etcd.h"
#include "server/datadir/open/data_dir.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/datadir/etcd/real_files.h"
#include "tests/unit/datadir/file_changes.h"

using namespace quorate;
using namespace quorate::datadir;
using namespace quorate::datadir::etcd;
using namespace quorate::datadir::etcd::testing;
namespace fs = std::filesystem;

namespace {

using Fault = void (*)(std::uint64_t nth);
using Mover = bool (*)(const Layout&);

bool to_quorate(const Layout& place) {
  return take_over(place, SystemClock{}, Log{}).has_value();
}

bool back_to_etcd(const Layout& place) {
  return give_back(place, [](std::uint64_t, std::uint64_t) { return Status{}; }).has_value();
}

// True if the move ended before the fault.
bool escapes(Fault fault, std::uint64_t nth, Mover move, const Layout& place) {
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    fault(nth);
    const bool is_done = move(place);
    ::_exit(quorate::testing::is_fault_ahead() ? (is_done ? 0 : 2) : 1);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  REQUIRE((WIFEXITED(status) ? WEXITSTATUS(status) < 2 : WTERMSIG(status) == SIGKILL));
  return status == 0;
}

// The two conditions under which etcd ends at once; the process tests run it.
bool is_etcd_locked_out(const Layout& place) {
  std::error_code ignored;
  return fs::exists(place.root / "proxy") ||
         fs::equivalent(place.etcd_backend, place.backend, ignored);
}

bool has_all(const fs::path& dir, const Files& expected) {
  return std::ranges::includes(files_in(dir), expected);
}

struct Summary {
  raft::HardState hard_state;
  Index applied;
  std::vector<raft::Entry> entries;
  std::size_t rows = 0;
  std::size_t nodes = 0;

  friend bool operator==(const Summary&, const Summary&) = default;
};

// Also checks that no unfinished file is left.
Summary summary_of(const Layout& place) {
  EventLoop loop;
  const DataDir data = opened(place, loop);
  Summary summary{data.raft.hard_state, data.raft.applied, data.raft.entries};
  data.backend->load_rows([&](const mvcc::Row&) { ++summary.rows; });
  v2store::Store keys;
  REQUIRE(data.state.v2_store(keys).has_value());
  summary.nodes = keys.size();
  CHECK(data.identity == real_member()->identity);
  for (const auto& entry : fs::recursive_directory_iterator{place.root.parent_path()}) {
    CHECK_MESSAGE(entry.path().extension() != ".part", entry.path().string());
  }
  CHECK_FALSE(is_switching(place));
  CHECK(fs::hard_link_count(place.backend) == 2);
  return summary;
}

// A copy of the real member's directory.
struct Copy {
  explicit Copy(bool has_log_apart)
      : place{dir.path() / "data", has_log_apart ? dir.path() / "log" : ""},
        kept_log{has_log_apart ? place.wal / "kept-etcd-1" : place.member / "kept-etcd-1/wal"} {
    real_member()->copy_to(place);
  }
  TempDir dir;
  Layout place;
  fs::path kept_log;
};

void interrupt_takeovers(Fault fault, bool has_log_apart) {
  const RealMember& member = *real_member();
  const Summary expected = summary_of(Copy{has_log_apart}.place);
  REQUIRE(expected.rows > 0);
  for (std::uint64_t nth = 1;; ++nth) {
    CAPTURE(nth);
    const Copy copy{has_log_apart};
    const Layout& place = copy.place;
    const bool has_escaped = escapes(fault, nth, to_quorate, place);
    CHECK(has_data(place));
    if (!is_etcd_locked_out(place)) {
      CHECK(files_in(place.member / "snap") == member.snap);
      CHECK(has_all(place.wal, member.log));
      CHECK(own_files(place)->empty());
    }
    CHECK(summary_of(place) == expected);
    CHECK(is_etcd_locked_out(place));
    CHECK(files_in(place.member / "kept-etcd-1/snap") == member.snap);
    CHECK(files_in(copy.kept_log) == member.log);
    if (!has_escaped) continue;
    CHECK(nth > 40);
    return;
  }
}

void interrupt_ways_back(Fault fault, bool has_log_apart) {
  for (std::uint64_t nth = 1;; ++nth) {
    CAPTURE(nth);
    const Copy copy{has_log_apart};
    const Layout& place = copy.place;
    const Summary expected = summary_of(place);
    const bool has_escaped = escapes(fault, nth, back_to_etcd, place);
    CHECK(has_data(place));
    if (!is_etcd_locked_out(place)) CHECK(own_files(place)->empty());
    // The operator repeats the command, or starts the server again.
    if (nth % 2 == 0) {
      CHECK(back_to_etcd(place));
      CHECK_FALSE(is_etcd_locked_out(place));
    }
    CHECK(summary_of(place) == expected);
    if (!has_escaped) continue;
    CHECK(nth > 40);
    return;
  }
}

}  // namespace

TEST_CASE("after a fault at any step of a takeover, etcd's directory is whole or Quorate's is") {
  if (real_member() == nullptr) return;
  interrupt_takeovers(quorate::testing::kill_before_change, false);
  interrupt_takeovers(quorate::testing::fail_change, true);
}

TEST_CASE("after a fault at any step of a rollback, one of the two directories is whole") {
  if (real_member() == nullptr) return;
  interrupt_ways_back(quorate::testing::kill_before_change, true);
  interrupt_ways_back(quorate::testing::fail_change, false);
}

TEST_CASE("a copy that has followed the link gets it back after a fault at any step") {
  if (real_member() == nullptr) return;
  for (const Fault fault : {quorate::testing::kill_before_change, quorate::testing::fail_change}) {
    for (const bool differs : {false, true}) {
      bool has_escaped = false;
      for (std::uint64_t nth = 1; !has_escaped; ++nth) {
        CAPTURE(nth);
        const Copy copy{false};
        const Layout& place = copy.place;
        const Summary expected = summary_of(place);
        fs::remove(place.etcd_backend);
        fs::copy_file(place.backend, place.etcd_backend);
        if (differs) fs::resize_file(place.etcd_backend, 4096);
        has_escaped = escapes(fault, nth, to_quorate, place);
        CHECK(summary_of(place) == expected);
        CHECK(is_etcd_locked_out(place));
        CHECK(differs == (fs::exists(place.member / "kept-etcd-2/snap/db") ||
                          fs::exists(place.member / "kept-etcd-3/snap/db")));
      }
    }
  }
}

TEST_CASE("an interrupted move is not finished with another --wal-dir") {
  if (real_member() == nullptr) return;
  for (std::uint64_t nth = 1;; ++nth) {
    const Copy copy{true};
    REQUIRE_FALSE(escapes(quorate::testing::kill_before_change, nth, to_quorate, copy.place));
    if (!is_switching(copy.place)) continue;
    EventLoop loop;
    CHECK_THROWS_WITH((void)opened({copy.place.root, {}}, loop),
                      doctest::Contains{"Check --wal-dir"});
    CHECK(summary_of(copy.place).rows > 0);
    return;
  }
}
