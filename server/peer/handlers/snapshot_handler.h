// POST /raft/snapshot: the whole state, from a leader whose log does not reach back far enough.
//
//   u64 bytes | message | image
//
// The image is etcd's file, one of bbolt without a checksum behind it. Members whose tables have
// the same format send each other those (backend/snapshot/sqlite_snapshot.h); the content's type
// says so.
#pragma once

#include "server/net/http.h"
#include "server/peer/transport.h"
#include "server/replica/snapshot_format.h"

namespace quorate::peer {

inline constexpr const char* kEtcdType = "application/octet-stream";
inline constexpr const char* kSqliteType = "application/vnd.sqlite3";

[[nodiscard]] net::ResponderPtr open_snapshot(net::ExchangePtr exchange, Transport& transport,
                                              replica::SnapshotFormat form);

}  // namespace quorate::peer
