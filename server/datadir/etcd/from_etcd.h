// Converts the files of a stopped etcd member into a backend and a WAL of the same member.
//
//   etcd                                       Quorate
//   the database, at its consistent index C    the backend, at entry C
//   the .snap file, and the entries up to C    the backend's v2 store and members; see v2_replay.h
//   the entries after C, committed or not      the WAL
//   term, vote, commit index, both ids         the WAL
#pragma once

#include "common/result.h"
#include "server/datadir/etcd/progress.h"
#include "server/datadir/layout.h"
#include "server/wal/contents.h"

namespace quorate::datadir::etcd {

struct Converted {
  wal::Identity identity;
  raft::HardState hard_state;
  Index applied;
  Index last;
  bool was_torn = false;  // the WAL ended with a write that a crash had interrupted
  // `etcdctl backup` wrote the files. The member is not in its own cluster until it is forced.
  bool is_backup = false;
};

// Fails if the WAL's directory holds no WAL of etcd.
Status check_has_log(const Layout& from);

// Only reads the files of `from`. Writes `to.backend` and a WAL in `to.wal`, and makes their
// content durable. Refuses whatever it cannot convert exactly, and a disk with too little space.
// Requires: the caller holds an EtcdLock, and `to.member` and `to.wal` exist.
[[nodiscard]] Result<Converted> convert_from_etcd(const Layout& from, const Layout& to,
                                                  Progress progress);

}  // namespace quorate::datadir::etcd
