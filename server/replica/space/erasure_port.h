// The port through which a `defrag` removes the bytes of compacted values from the disk. All calls
// and all callbacks happen on the main thread.
#pragma once

#include <cstdint>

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
  // True until a requested repack has ended, which may be after its response.
  [[nodiscard]] virtual bool is_repacking() const = 0;

  // True if all archives durably hold the entries up to `index`. Requires: the backend has them.
  [[nodiscard]] virtual bool has_archived(Index index) const = 0;
  [[nodiscard]] virtual bool can_archive() const = 0;  // false: an archive cannot be written now

  // See Wal::seal() and Wal::erase_sealed().
  virtual void seal(Callback<void(Result<Index>)> done) = 0;
  virtual void erase_sealed(Callback<void(Status)> done) = 0;

  // The marker tells the next process that an erasure has not ended. Its changes are durable when
  // `done` is called, and keep their order.
  enum class Marker : std::uint8_t { absent, present };
  [[nodiscard]] virtual Marker marker() const = 0;
  virtual void set_marker(Marker marker, Callback<void(Status)> done) = 0;
};

// Tells the operator whether a defragmentation has cleaned the WAL.
inline void log_erasure(const Log& log, const Status& erased) {
  if (erased) return log.info("defragment removed the old entries of the WAL");
  log.warn("defragment left old entries in the WAL, so bytes of compacted values may remain",
           {{"reason", erased.error().message}});
}

}  // namespace quorate::replica
