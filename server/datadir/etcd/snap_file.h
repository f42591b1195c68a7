// etcd's file member/snap/TERM-INDEX.snap: the v2 store and Raft's configuration at one entry.
//
//   file = protobuf: 1 the CRC-32C of field 2, 2 raftpb.Snapshot
//
// The data of the raftpb.Snapshot is the v2 store; see server/v2store/document/document.h.
#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "server/raft/types.h"

namespace quorate::datadir::etcd {

struct SnapFile {
  raft::SnapshotMeta meta;
  std::string_view document;
};

[[nodiscard]] std::string snap_file_name(Index index, Term term);
// The result points into `bytes`. The error says what is corrupt, but does not name the file.
[[nodiscard]] Result<SnapFile> parse_snap_file(std::string_view bytes);
[[nodiscard]] std::string encode_snap_file(const SnapFile& file);
// The data of the WAL's record that refers to the file.
[[nodiscard]] std::string encode_snapshot_record(const raft::SnapshotMeta& meta);

}  // namespace quorate::datadir::etcd
