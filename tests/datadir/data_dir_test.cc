// Opening a member's directory.
#include "server/datadir/data_dir.h"

#include <doctest/doctest.h>

#include "common/sys/event_loop.h"
#include "tests/common/temp_dir.h"
#include "tests/datadir/file_changes.h"

using namespace quorate;
using namespace quorate::datadir;

TEST_CASE("a power cut takes no directory of a new member") {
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
