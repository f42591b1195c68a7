// A member's directory that receives a snapshot from the leader.
#pragma once

#include <algorithm>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "common/sys/event_loop.h"
#include "server/datadir/open/data_dir.h"
#include "server/datadir/snapshot/snapshot_receiver.h"
#include "tests/unit/common/temp_dir.h"

namespace quorate::datadir::testing {

inline const raft::SnapshotMeta kPlace{Index{50}, Term{3}, {.voters = {MemberId{1}, MemberId{2}}}};

// A backend snapshot at `place`, as another member sends it. Its rows have the keys a, a, a, b, b,
// and `more_keys` others.
[[nodiscard]] std::string sqlite_snapshot(const raft::SnapshotMeta& place = kPlace,
                                          int more_keys = 0);

[[nodiscard]] FirstCluster first_cluster();
[[nodiscard]] inline FirstCluster unasked() {
  throw std::runtime_error{"there is a log"};
}

class Directory {
 public:
  DataDir open(std::function<FirstCluster()> first = unasked) {
    const Settings settings{
        .layout = place, .wal_segment_bytes = 1 << 20, .first_cluster = std::move(first)};
    return open_data_dir(settings, loop, clock_, Log{});
  }
  void append(DataDir& data, raft::Persist batch);
  // Appends the snapshot's record to the WAL. From then on, a start must restore the snapshot.
  void begin_behind_state(DataDir& data);
  Status receive(std::string_view image, replica::SnapshotFormat form,
                 const std::string& document = {});

  const TempDir dir;
  const Layout place{dir.path() / "data", {}};
  std::atomic<bool> is_cancelled = false;
  EventLoop loop;

 private:
  SystemClock clock_;
};

[[nodiscard]] std::vector<std::string> keys_of(const DataDir& data);

}  // namespace quorate::datadir::testing
