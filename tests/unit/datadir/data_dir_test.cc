// Opening a member's directory.
#include "server/datadir/open/data_dir.h"

#include <csignal>
#include <sys/wait.h>
#include <unistd.h>

#include <doctest/doctest.h>

#include "common/sys/event_loop.h"
#include "server/datadir/backend_facts.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/datadir/file_changes.h"

using namespace quorate;
using namespace quorate::datadir;

TEST_CASE("a power cut loses no directory of a new member") {
  const TempDir dir;
  const Layout place{dir.path() / "deep" / "data", {}};
  const auto cluster = membership::parse_initial_cluster("a=http://localhost:2380");
  REQUIRE(cluster.has_value());
  const Settings settings{.layout = place, .wal_segment_bytes = 1 << 20, .first_cluster = [&] {
                            return FirstCluster{*cluster, "a", "token"};
                          }};
  EventLoop loop;
  const SystemClock clock;
  (void)quorate::testing::take_synced();
  const DataDir data = open_data_dir(settings, loop, clock, Log{});
  const auto synced = quorate::testing::take_synced();
  // An entry of a directory is durable once that directory was synced (fsync(2)).
  for (const auto& made : {place.root.parent_path(), place.root, place.member, place.wal}) {
    CAPTURE(made.string());
    CHECK(synced.contains(made.parent_path()));
  }
}

TEST_CASE("a joiner's log begins in the term that it was given") {
  const TempDir dir;
  const Settings settings{.layout = {dir.path() / "data", {}},
                          .wal_segment_bytes = 1 << 20,
                          .syncs = false,
                          .first_cluster = [] {
                            return FirstCluster{wal::Identity{ClusterId{1}, MemberId{2}}, Term{7}};
                          }};
  EventLoop loop;
  const SystemClock clock;
  CHECK((open_data_dir(settings, loop, clock, Log{}).raft.hard_state.term == Term{7}));
}

TEST_CASE("after a kill at any step, a joiner that has stored nothing takes its next id") {
  const wal::Identity removed{ClusterId{1}, MemberId{2}};
  const wal::Identity next{ClusterId{3}, MemberId{4}};
  const auto start_as = [](const Layout& place, const wal::Identity& identity) {
    const Settings settings{
        .layout = place, .wal_segment_bytes = 1 << 20, .syncs = false, .first_cluster = [&] {
          return FirstCluster{identity};
        }};
    EventLoop loop;
    const SystemClock clock;
    return open_data_dir(settings, loop, clock, Log{}).identity;
  };
  std::uint64_t nth = 0;
  for (bool is_killed = true; is_killed;) {
    ++nth;
    CAPTURE(nth);
    const TempDir dir;
    const Layout place{dir.path() / "data", {}};
    start_as(place, removed);
    const pid_t child = ::fork();
    REQUIRE(child >= 0);
    if (child == 0) {
      quorate::testing::kill_before_change(nth);
      try {
        ::_exit(start_as(place, next) == next ? 0 : 1);
      } catch (const std::exception&) {
        ::_exit(1);
      }
    }
    int status = 0;
    REQUIRE(::waitpid(child, &status, 0) == child);
    is_killed = WIFSIGNALED(status);
    REQUIRE((is_killed ? WTERMSIG(status) == SIGKILL : WEXITSTATUS(status) == 0));
    CHECK((start_as(place, next) == next));
    CHECK((cluster_of_backend(place.backend) == next.cluster));
  }
  CHECK(nth > 10);
}
