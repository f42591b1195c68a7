// Carries out a `defrag` for the replica: on the backend and on the WAL.
#pragma once

#include <utility>

#include "server/backend/backend.h"
#include "server/replica/space/erasure_port.h"
#include "server/wal/wal.h"
#include "server/wiring/tasks/backups.h"

namespace quorate {

// Thread: main.
class Eraser final : public replica::ErasurePort {
 public:
  // The arguments must outlive the last call.
  Eraser(backend::Backend& backend, wal::Wal& wal, const Backups& backups)
      : backend_{backend}, wal_{wal}, backups_{backups} {}

  void repack(HasTime has_time, Callback<void(Status)> done) override {
    backend_.defragment(std::move(has_time), std::move(done));
  }
  [[nodiscard]] bool has_archived(Index index) const override {
    return backups_.has_archived(index);
  }
  void seal(Callback<void(Result<Index>)> done) override { wal_.seal(std::move(done)); }
  void erase_sealed(Callback<void(Status)> done) override { wal_.erase_sealed(std::move(done)); }

 private:
  backend::Backend& backend_;
  wal::Wal& wal_;
  const Backups& backups_;
};

}  // namespace quorate
