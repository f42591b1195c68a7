// The port through which a `defrag` removes the bytes of compacted values from the disk. All calls
// and all callbacks happen on the main thread.
#pragma once

#include "common/callback.h"
#include "common/id.h"
#include "common/log/log.h"
#include "common/result.h"
#include "server/backend_port/maintenance_port.h"

namespace quorate::replica {

class ErasurePort {
 public:
  using HasTime = MaintenancePort::HasTime;

  virtual ~ErasurePort() = default;

  // See MaintenancePort::defragment().
  virtual void repack(HasTime has_time, Callback<void(Status)> done) = 0;

  // True if all archives durably hold the entries up to `index`. Requires: the backend has them.
  [[nodiscard]] virtual bool has_archived(Index index) const = 0;

  // See Wal::seal() and Wal::erase_sealed().
  virtual void seal(Callback<void(Result<Index>)> done) = 0;
  virtual void erase_sealed(Callback<void(Status)> done) = 0;
};

// Tells the operator whether a defragmentation has cleaned the WAL.
inline void log_erasure(const Log& log, const Status& erased) {
  if (erased) return log.info("defragment removed the old entries of the WAL");
  log.info("defragment left old entries in the WAL, so bytes of compacted values may remain",
           {{"reason", erased.error().message}});
}

}  // namespace quorate::replica
