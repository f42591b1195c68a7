// What a cluster begins with: its members, their ids, and the log that adds them. Every member
// works out the same from --initial-cluster and --initial-cluster-token; so does etcd.
#pragma once

#include <string_view>
#include <vector>

#include "server/membership/initial_cluster.h"
#include "server/membership/members.h"
#include "server/raft/node.h"
#include "server/wal/contents.h"

namespace quorate::datadir {

class FirstCluster {
 public:
  // `name`: the member whose log it is. Requires: the cluster has it.
  FirstCluster(const membership::InitialCluster& cluster, std::string_view name,
               std::string_view token);
  // That of others, which this member joins: its log is empty, and their leader sends what is in
  // it.
  explicit FirstCluster(const wal::Identity& joining) : identity_{joining} {}

  [[nodiscard]] const wal::Identity& identity() const { return identity_; }
  [[nodiscard]] const std::vector<membership::Member>& members() const { return members_; }
  [[nodiscard]] raft::ConfState conf() const;
  // The log's first entries, all committed, one for each member. Without any there is still
  // something to write: a log that nothing was ever written to has yet to begin.
  [[nodiscard]] raft::Persist log() const;

 private:
  wal::Identity identity_;
  std::vector<membership::Member> members_;  // by id
};

}  // namespace quorate::datadir
