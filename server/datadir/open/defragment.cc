#include "server/datadir/open/defragment.h"

#include <filesystem>
#include <stdexcept>
#include <string>

#include "common/fs/posix_disk.h"
#include "server/backend/snapshot/snapshot_meta.h"
#include "server/backend/start_reserve.h"
#include "server/backend/vacuum.h"
#include "server/datadir/agreement.h"
#include "server/datadir/backend_facts.h"
#include "server/datadir/directory_lock.h"
#include "server/datadir/etcd/take_over.h"
#include "server/replica/space/erasure_port.h"
#include "server/wal/new_log.h"

namespace quorate::datadir {
namespace {

// Ensures: the backend is durable.
Status repack_file(backend::BackendFile& file, const Log& log) {
  const auto warn = [&log](const std::string& finding) {
    log.warn("the backend may be corrupt", {{"error", finding}});
  };
  backend::Vacuum vacuum{file, log, {.on_corruption = warn}};
  vacuum.request(1);
  for (;;) {
    if (const auto response = vacuum.take_turn().response) return vacuum.status_of(*response);
    if (file.writer().wants_checkpoint_between_slices()) (void)file.writer().checkpoint();
  }
}

// Requires: the backend is durable.
Status erase_old_entries(const Layout& place, ExclusiveLock& lock,
                         const backend::SnapshotMeta& meta) {
  if (!has_log(place)) {
    return Error{Code::not_found,
                 "the WAL is not in the data directory. Start the member, and run defrag on it"};
  }
  auto contents = wal::read_closed_log(place.wal);
  if (!contents) return contents.error();
  // A start recognizes a new or restored member by this WAL, which holds no client's write.
  const auto& entries = contents->entries;
  if ((entries.empty() ? contents->start_term : entries.back().term) <= Term{1}) return {};
  const raft::Restored log{.hard_state = contents->hard_state,
                           .start_index = contents->start_index,
                           .start_term = contents->start_term,
                           .entries = std::move(contents->entries),
                           .applied = meta.applied};
  if (Status continued = check_continuation(place, log, meta.term); !continued) return continued;
  if (cluster_of_backend(place.backend) != contents->identity.cluster) {
    return Error{Code::failed_precondition, "the WAL may belong to another cluster"};
  }
  // The new segment must belong to the directory's owner, also if root runs this.
  if (Status held = lock.hold_directories(place); !held) return held;
  PosixDisk disk;
  return wal::erase_closed_log(disk, SystemClock{}, {.dir = place.wal}, meta.applied);
}

}  // namespace

Status defragment(const Layout& place, const Log& log) {
  std::error_code error;
  if (!std::filesystem::exists(place.backend, error)) {
    return Error{Code::not_found, "stat " + place.backend.string() + ": no such file or directory"};
  }
  const auto lock = ExclusiveLock::take_with_log(place);
  if (!lock) return lock.error();
  if (const Status own = etcd::claim_backend(place, log); !own) return own;
  etcd::repair_guard(place, log);  // a second file would keep its size
  try {
    backend::Options options;
    options.path = place.backend.string();
    const backend::StartReserve reserve{place.backend};
    backend::BackendFile file{options};
    if (Status repacked = repack_file(file, log); !repacked) return repacked;
    const backend::SnapshotMeta meta = backend::meta_of(file.writer().database());
    replica::log_erasure(log, erase_old_entries(place, **lock, meta));
    return {};
  } catch (const std::runtime_error& failed) {
    return Error{Code::unavailable, failed.what()};
  }
}

}  // namespace quorate::datadir
