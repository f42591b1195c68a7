// The members of a cluster, as /v2/members reports them.
#pragma once

#include <string>
#include <vector>

#include "ctl/v2/cluster.h"

namespace quorate::ctl::v2 {

struct Member {
  std::string id;    // hexadecimal
  std::string name;  // empty: it has never started
  std::vector<std::string> peer_urls;
  std::vector<std::string> client_urls;
};

CallResult<std::vector<Member>> list_members(Cluster& cluster, Cluster::Instant until);
CallResult<Member> find_leader(Cluster& cluster, Cluster::Instant until);
// Returns the new member, which has an id but no name yet.
CallResult<Member> add_member(Cluster& cluster, const std::string& peer_url,
                              Cluster::Instant until);
// Replaces the member's peer URLs.
CallResult<void> update_member(Cluster& cluster, const std::string& id,
                               const std::vector<std::string>& peer_urls, Cluster::Instant until);
CallResult<void> remove_member(Cluster& cluster, const std::string& id, Cluster::Instant until);

}  // namespace quorate::ctl::v2
