// Checks --initial-cluster against the other flags. Only a member without a WAL does this.
#pragma once

#include "common/result.h"
#include "server/config/config.h"
#include "server/membership/initial_cluster.h"

namespace quorate::config {

using membership::ResolveUrl;

// True if --discovery-endpoints or --discovery is given.
[[nodiscard]] bool uses_discovery_service(const Config& config);

// etcd's checks before it forms a cluster: the list has this member with its advertised peer URLs,
// and no URL occurs twice.
Status check_new_cluster(const Config& config, const membership::InitialCluster& cluster,
                         const ResolveUrl& resolve);
// The checks before a member joins a cluster. The peer URLs are compared later, with those the
// cluster knows.
Status check_existing_cluster(const Config& config, const membership::InitialCluster& cluster);

// Runs the checks for a new or an existing cluster. For a member without data, before anything is
// created.
Status check_first_start(const Config& config, const ResolveUrl& resolve);

}  // namespace quorate::config
