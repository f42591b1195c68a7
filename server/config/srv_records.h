// --discovery-srv: the first members of a cluster, named by the DNS.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/log/log.h"
#include "common/result.h"
#include "common/sys/service_lookup.h"
#include "server/config/config.h"
#include "server/membership/initial_cluster.h"

namespace quorate::config {

using LookUpService = std::function<Result<std::vector<ServiceHost>>(const std::string& service)>;

// The members behind _etcd-server-ssl._tcp.DOMAIN (https) and _etcd-server._tcp.DOMAIN (http), in
// the form of --initial-cluster. With --discovery-srv-name=X the services are _etcd-server-ssl-X
// and so on. The record that leads to one of our own peer URLs gets our name, the others numbers:
// members learn each other's names later.
Result<std::string> find_initial_cluster(const Config& config, const LookUpService& look_up,
                                         const membership::ResolveUrl& resolve, const Log& log);

}  // namespace quorate::config
