// A requested defragmentation: first the backend, and then the WAL, whose old entries hold deleted
// values too.
//
//   backend --> wait --> Wal::seal() --> wait --> Wal::erase_sealed()
//
// Each wait lasts until nobody needs the entries so far on the disk. The first one is necessary
// because the replica may release a sealed segment by itself, without a look at the archives. The
// second one is for the entries that have come in the meantime.
//
// The Raft log in memory stays as it is, so a follower that returns can still catch up from there.
//
// The caller gets its response at the end, if the member is idle and nothing holds it up. Otherwise
// the work goes on after the response.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "server/backend/backend.h"
#include "server/replica/replica.h"
#include "server/wal/wal.h"
#include "server/wiring/tasks/backups.h"

namespace quorate {

// Thread: main.
class Defragmenter final : public replica::MaintenancePort {
 public:
  // The arguments must outlive the last call before close().
  Defragmenter(replica::MaintenancePort& backend, wal::Wal& wal, replica::Replica& replica,
               const Backups& backups, const Clock& clock, Log log);

  // Call after each checkpoint of the backend.
  void note_durable(Index index) { durable_ = index; }
  void end_turn();
  // Drops the callers without a response. Requires: the loop is stopped.
  void close() { callers_.clear(); }

  void defragment(HasTime has_time, Callback<void(Status)> done) override;

  [[nodiscard]] std::unique_ptr<replica::SnapshotStream> open_snapshot() override {
    return backend_.open_snapshot();
  }
  [[nodiscard]] std::string repack_obstacle() const override { return backend_.repack_obstacle(); }
  [[nodiscard]] bool has_failed_read() const override { return backend_.has_failed_read(); }
  [[nodiscard]] mvcc::ReadResident resident_reader() override { return backend_.resident_reader(); }

 private:
  struct Caller {
    HasTime has_time;
    Callback<void(Status)> done;
    Clock::Steady deadline;
  };
  struct Wait {
    Index index;
    void (Defragmenter::*then)();
  };

  // Why the entries up to `index` must stay on the disk. Null if they may go.
  [[nodiscard]] const char* find_obstacle(Index index) const;
  void seal();
  void erase();
  void finish(const Status& erased);
  void respond();

  replica::MaintenancePort& backend_;
  wal::Wal& wal_;
  replica::Replica& replica_;
  const Backups& backups_;
  const Clock& clock_;
  Log log_;
  Index durable_;
  Index last_at_request_;
  std::uint64_t request_ = 0;  // a new request begins anew, and ignores the WAL's earlier results
  std::optional<Wait> wait_;
  std::vector<Caller> callers_;  // the backend has finished for them
};

}  // namespace quorate
