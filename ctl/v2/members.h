// The members of a cluster, as /v2/members tells them.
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

Responded<std::vector<Member>> list_members(Cluster& cluster, Cluster::Instant until);
// The one that leads.
Responded<Member> find_leader(Cluster& cluster, Cluster::Instant until);
// The new one, which has an id and no name yet.
Responded<Member> add_member(Cluster& cluster, const std::string& peer_url, Cluster::Instant until);
// Replaces the peer URLs. Both take the id.
Responded<void> update_member(Cluster& cluster, const std::string& id,
                              const std::vector<std::string>& peer_urls, Cluster::Instant until);
Responded<void> remove_member(Cluster& cluster, const std::string& id, Cluster::Instant until);

}  // namespace quorate::ctl::v2
