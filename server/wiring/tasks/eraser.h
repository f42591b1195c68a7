// Carries out a `defrag` for the replica: on the backend, on the WAL, and on its marker file.
#pragma once

#include <filesystem>
#include <optional>
#include <utility>

#include "common/fs/durable.h"
#include "common/fs/posix_disk.h"
#include "common/sys/worker_thread.h"
#include "server/backend/backend.h"
#include "server/replica/space/erasure_port.h"
#include "server/wal/wal.h"
#include "server/wiring/tasks/backups.h"

namespace quorate {

// Thread: main. A worker thread writes the marker.
class Eraser final : public replica::ErasurePort {
 public:
  // The arguments must outlive the last call.
  Eraser(backend::Backend& backend, wal::Wal& wal, const Backups& backups, Executor& loop,
         const std::filesystem::path& member_dir)
      : backend_{backend},
        wal_{wal},
        backups_{backups},
        loop_{loop},
        path_{member_dir / "erasing"} {
    if (PosixDisk{}.open(path_, Disk::Access::read)) marker_ = Marker::present;
  }

  // Ends the thread. Requires: the loop is stopped.
  void close() { worker_.reset(); }

  void repack(HasTime has_time, Callback<void(Status)> done) override {
    backend_.defragment(std::move(has_time), std::move(done));
  }
  [[nodiscard]] bool is_repacking() const override { return backend_.is_defragmenting(); }
  [[nodiscard]] bool has_archived(Index index) const override {
    return backups_.has_archived(index);
  }
  [[nodiscard]] bool can_archive() const override { return backups_.can_archive(); }
  void seal(Callback<void(Result<Index>)> done) override { wal_.seal(std::move(done)); }
  void erase_sealed(Callback<void(Status)> done) override { wal_.erase_sealed(std::move(done)); }

  [[nodiscard]] Marker marker() const override { return marker_; }
  void set_marker(Marker marker, Callback<void(Status)> done) override {
    marker_ = marker;
    if (!worker_) worker_.emplace("erasure");
    worker_->post([this, marker, done = std::move(done)]() mutable {
      PosixDisk disk;
      const Status status =
          marker == Marker::present ? create_durably(disk, path_, "") : remove_durably(disk, path_);
      loop_.post([status, done = std::move(done)]() mutable { done(status); });
    });
  }

 private:
  backend::Backend& backend_;
  wal::Wal& wal_;
  const Backups& backups_;
  Executor& loop_;
  const std::filesystem::path path_;
  Marker marker_ = Marker::absent;
  std::optional<WorkerThread> worker_;  // from its first work on
};

}  // namespace quorate
