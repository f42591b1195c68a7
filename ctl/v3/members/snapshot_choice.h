// Chooses the member that `snapshot save` copies. Does no I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ctl/v3/members/freshness.h"

namespace quorate::ctl::v3 {

class SnapshotChoice {
 public:
  // The endpoint of the first current voter, or else learner: etcd 3.4's learners refuse a
  // snapshot. Fails if there is none, or if the members of this call and the earlier ones may
  // belong to different clusters. Requires: `members` is not empty.
  Outcome<std::string> choose(const std::vector<Freshness>& members);

 private:
  Outcome<> check_cluster(const Freshness& member);

  std::optional<Freshness> first_;  // the first member that gave its status
};

}  // namespace quorate::ctl::v3
