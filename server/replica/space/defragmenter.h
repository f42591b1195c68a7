// A requested defragmentation: first the backend, and then the WAL, whose old entries hold deleted
// values too.
//
//   repack --> mark --> wait --> seal --> wait --> erase --> unmark
//
// Each wait lasts until nobody needs the entries so far on the disk. The first one is necessary
// because the replica may release a sealed segment by itself, without a look at the archives. The
// second one is for the entries that have come in the meantime.
//
// The Raft log in memory stays as it is, so a follower that returns can still catch up from there.
//
// The caller gets its response at the end, if the member is idle and nothing holds it up. Otherwise
// the work goes on after the response. A step that fails is tried again, and a process that finds
// the marker begins anew. It repacks again too, because a repack may outlast its response.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "server/replica/core/snapshot_installer.h"
#include "server/replica/space/erasure_port.h"

namespace quorate::replica {

// Thread: main.
class Defragmenter {
 public:
  using HasTime = ErasurePort::HasTime;

  // The arguments must outlive the last call before close(). Without a port, there is nothing to
  // do.
  Defragmenter(const Core& core, ErasurePort* port, BackendFlusher& flusher,
               SnapshotInstaller& installer)
      : core_{core}, port_{port}, flusher_{flusher}, installer_{installer} {}

  // See MaintenancePort::defragment() for `has_time`.
  void request(HasTime has_time, Callback<void(Status)> done);
  void end_turn();
  // Why the last erasure has failed. Empty once an erasure has succeeded.
  [[nodiscard]] const std::string& failure() const { return failure_; }
  // Drops the callers without a response. Requires: no turn follows.
  void close() { callers_.clear(); }

 private:
  using Marker = ErasurePort::Marker;
  struct Caller {
    HasTime has_time;
    Callback<void(Status)> done;
    Clock::Steady deadline;
  };
  struct Wait {
    Index index;
    void (Defragmenter::*then)();
    Clock::Steady earliest{};
  };

  void repack(HasTime has_time, Callback<void(Status)> done);
  void mark();
  void resume();
  [[nodiscard]] bool can_callers_wait(Index index) const;
  // Why the entries up to `index` must stay on the disk. Null if they may go.
  [[nodiscard]] const char* find_obstacle(Index index) const;
  void seal();
  void erase();
  void unmark();
  void note_failure(const Error& error);
  void retry(Wait step, const Error& error);
  void respond();

  Core core_;
  ErasurePort* port_;
  BackendFlusher& flusher_;
  SnapshotInstaller& installer_;
  Index last_at_request_;
  std::uint64_t request_ = 0;  // a new request begins anew, and ignores the WAL's earlier results
  Index sealed_;
  std::optional<Wait> wait_;
  std::string failure_;
  bool has_looked_for_marker_ = false;
  std::vector<Caller> callers_;  // the backend has finished for them
};

}  // namespace quorate::replica
