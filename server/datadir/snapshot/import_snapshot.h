// Restores a data directory from a snapshot file, written by etcd or by
// backend/snapshot/etcd_snapshot.h.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "common/clock.h"
#include "common/function_ref.h"
#include "common/log/log.h"
#include "common/result.h"
#include "server/datadir/first_cluster.h"
#include "server/datadir/layout.h"
#include "server/datadir/snapshot/snapshot_file.h"
#include "server/mvcc/stored_form.h"
#include "server/replica/base/ports.h"

namespace quorate::datadir {

// A key can name a lease that the snapshot lacks. That lease is granted again with this TTL, in
// seconds.
inline constexpr std::int64_t kRegrantedTtl = 60;

// More revisions than a cluster writes between two backups.
inline constexpr std::int64_t kKubernetesBump = 1'000'000'000;

class KeptRows;
class UnversionedState;

// The changes that followed a snapshot. Each function delivers them in order.
class LaterChanges {
 public:
  using TakeRow = FunctionRef<void(const mvcc::StoredRow&)>;
  // Gets the part of bytes() that is done. An error stops the reading.
  using Report = FunctionRef<Status(std::uint64_t bytes)>;

  static constexpr const char* kChangedMeanwhile =
      "the archive changed while it was read; try again";

  virtual ~LaterChanges() = default;

  [[nodiscard]] virtual std::uint64_t bytes() const = 0;  // an estimate, for progress reports
  [[nodiscard]] virtual Revision compacted() const = 0;   // by these changes; 0 if not at all
  // Passes all rows to `take`. Applies the other changes to `state`, unless it is null.
  virtual Status replay(TakeRow take, UnversionedState* state, Report report) const = 0;
  // Passes at least the kept rows to `take`. Requires: replay() has succeeded.
  virtual Status reread(const KeptRows& kept, TakeRow take, Report report) const = 0;
};

struct SnapshotImport {
  std::filesystem::path snapshot;
  HashCheck hash_check = HashCheck::on;
  Layout place;
  FirstCluster cluster;  // the new cluster, and the member that will use the directory
  // Restore the keys as they were at this revision. All other data has no history, and is restored
  // as it is in the snapshot.
  std::optional<Revision> at{};
  // Raise the revision by this amount, and mark all earlier revisions as compacted. This protects
  // clients that have seen newer revisions than the snapshot's. Without a value, only the data of
  // Kubernetes is raised, by kKubernetesBump.
  std::optional<std::int64_t> revisions_skipped{};
  // Called periodically with the bytes done and the total. Returning false stops the import and
  // removes its files.
  std::function<bool(std::uint64_t done, std::uint64_t whole)> progress{};
  // The snapshot's name in messages, if `snapshot` is only a temporary file.
  std::string name{};
  // Applied on top of the snapshot; may be null. Cannot be combined with `at`. The rows that are
  // compacted after these changes are left out, even those of the snapshot.
  const LaterChanges* later = nullptr;
  bool is_dry_run = false;  // no server will start on the directory
};

// Restores leases, users, roles and alarms too. The members are those of the new cluster. The
// directory appears complete and durable, or not at all. Memory use grows with the number of
// keys only with `later`, and by a hash for each object of Kubernetes. Logs a warning for each
// result that may surprise the operator.
Status import_snapshot(const SnapshotImport& import, const Clock& clock, const Log& log);

}  // namespace quorate::datadir
