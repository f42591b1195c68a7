// A running cluster, as its members describe it to a joining member.
#pragma once

#include <string_view>
#include <vector>

#include "server/membership/initial_cluster.h"
#include "server/membership/members.h"

namespace quorate::membership {

struct RunningCluster {
  ClusterId id;
  std::vector<Member> members;  // by id
};

// Finds the running member that `described` lists under `name`. Members are matched by peer URLs,
// not by names, and every member must match. The errors have etcd's texts.
// Requires: `described` has the name.
Result<Member> find_joining(const RunningCluster& cluster, const InitialCluster& described,
                            std::string_view name, const ResolveUrl& resolve);

}  // namespace quorate::membership
