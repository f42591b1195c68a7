// A new cluster's members, their ids, and the log entries that add them. Every member computes the
// same values from --initial-cluster and --initial-cluster-token, as etcd does.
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
  // `name` is the local member. Requires: `cluster` contains that name.
  FirstCluster(const membership::InitialCluster& cluster, std::string_view name,
               std::string_view token);
  // For a member that joins an existing cluster. Its WAL starts empty, and the leader fills it.
  explicit FirstCluster(const wal::Identity& joining, Term term = {})
      : identity_{joining}, joining_term_{term} {}

  [[nodiscard]] const wal::Identity& identity() const { return identity_; }
  [[nodiscard]] const std::vector<membership::Member>& members() const { return members_; }
  [[nodiscard]] raft::ConfState conf() const;
  // The WAL's first entries, all committed, one for each member. A joining member has no entries,
  // but gets a hard state: a WAL counts as begun only after something was written to it.
  [[nodiscard]] raft::Persist log() const;

 private:
  wal::Identity identity_;
  Term joining_term_;
  std::vector<membership::Member> members_;  // by id
};

}  // namespace quorate::datadir
