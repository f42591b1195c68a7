// Up to version 3.5, etcd keeps the v2 store, the members and the cluster version in memory. It
// saves them only with a snapshot, which can be 100,000 entries older than its database:
//
//   WAL       ... | v2 and members: replayed here | all kinds: the server applies them | ...
//                 ^                               ^
//             .snap file                 the database's consistent index
//
// The database has buckets for the members too, but these versions do not keep them correct.
#pragma once

#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "common/result.h"
#include "server/datadir/etcd/snap_file.h"
#include "server/datadir/snapshot/offline_machine.h"
#include "server/raft/types.h"

namespace quorate::datadir::etcd {

class V2Replay {
 public:
  // `recorded` has the ids that etcd's database lists as members or as removed members.
  explicit V2Replay(std::set<MemberId> recorded) : recorded_{std::move(recorded)} {}

  // Begins with a snapshot's state instead of the empty one.
  Status load(const SnapFile& snapshot);
  // Ignores the requests of v3: the database has their effects.
  Status apply(const raft::Entry& entry);
  // Adds a voter that never runs, and is not `self`.
  void add_absent_voter(MemberId self);

  [[nodiscard]] const raft::ConfState& conf() const { return conf_; }
  [[nodiscard]] const membership::Members& members() const { return offline_.machine.members(); }
  [[nodiscard]] const v2store::Store& v2_store() const { return offline_.machine.v2_store(); }
  // The members, the removed members and the cluster version, as the backend stores them.
  [[nodiscard]] Result<std::vector<replica::BucketChange>> buckets() const;

 private:
  void apply_change(raftpb::ConfChange change);

  std::set<MemberId> recorded_;
  OfflineMachine offline_;
  raft::ConfState conf_;
};

// The numbers of the fields of an InternalRaftRequest, other than its header and its id.
[[nodiscard]] std::vector<std::uint32_t> request_fields(std::string_view entry_data);

}  // namespace quorate::datadir::etcd
