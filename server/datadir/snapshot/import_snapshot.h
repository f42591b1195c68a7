// A data directory made of a snapshot file: the way back from backend/snapshot/etcd_snapshot.h, and
// from etcd.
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
#include "server/replica/ports.h"

namespace quorate::datadir {

// A key can name a lease that the snapshot lacks. That lease is granted again for so many seconds.
inline constexpr std::int64_t kRegrantedTtl = 60;

// Changes that followed a snapshot. Each function passes them on in their order.
class LaterChanges {
 public:
  virtual ~LaterChanges() = default;

  [[nodiscard]] virtual std::uint64_t bytes() const = 0;  // an estimate, for the progress
  virtual Status rows(FunctionRef<Status(const mvcc::StoredRow&)> take) const = 0;
  // A node comes with the index that version 2 had after its change.
  virtual Status others(
      FunctionRef<void(replica::BucketChange)> take_change,
      FunctionRef<void(v2store::NodeChange, v2store::EventIndex)> take_node) const = 0;
};

struct SnapshotImport {
  std::filesystem::path snapshot;
  HashCheck hash_check = HashCheck::on;
  Layout place;
  FirstCluster cluster;  // that begins with this state, and the member whose directory it is
  // The keys as they were at this revision. Everything else is as in the snapshot: it has no
  // history.
  std::optional<Revision> at{};
  // The history goes on so many revisions later, and counts as compacted up to there: for clients
  // that may have seen newer revisions than the snapshot's.
  std::int64_t revisions_skipped = 0;
  // Called now and then: bytes done of all there is to do. False stops the import, and nothing is
  // left behind.
  std::function<bool(std::uint64_t done, std::uint64_t whole)> progress{};
  // What messages call the snapshot, if `snapshot` is only a temporary file.
  std::string name{};
  // Applied on top of the snapshot; null: none. Excludes `at`.
  const LaterChanges* later = nullptr;
};

// Leases, users, roles and alarms come along; the members are those of the new cluster. The
// directory appears whole, durable, or not at all. Memory does not grow with the keys. The log gets
// a warning for everything that differs from what a person may expect.
Status import_snapshot(const SnapshotImport& import, const Clock& clock, const Log& log);

}  // namespace quorate::datadir
