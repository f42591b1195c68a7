#include "server/config/initial_cluster.h"

#include "common/error_cause.h"

namespace quorate::config {
namespace {

Error bad_cluster(std::string message) {
  return Error{Code::invalid_argument, std::move(message)};
}

// Without --initial-cluster, the list follows from --name and the peer URLs. So a refusal of the
// list must name these flags where they are its cause.
Error with_cause(const Config& config, const membership::InitialCluster& cluster, Error error) {
  if (config.member.name.empty() && !cluster.contains("")) {
    return bad_cluster("--name is empty; give this member a name");
  }
  if (config.cluster.initial_cluster == "default=http://localhost:2380") {
    error.message +=
        ". That list is the default for a member without a name: set --name, and it follows the "
        "peer URLs";
  }
  return error;
}

}  // namespace

bool uses_discovery_service(const Config& config) {
  return !config.discovery.endpoints.empty() || !config.discovery.url.empty();
}

Status check_new_cluster(const Config& config, const membership::InitialCluster& cluster,
                         const membership::ResolveUrl& resolve) {
  return membership::check_first_member(cluster, config.member.name,
                                        config.cluster.advertise_peer_urls, resolve);
}

Status check_existing_cluster(const Config& config, const membership::InitialCluster& cluster) {
  if (uses_discovery_service(config)) {
    return bad_cluster(
        "discovery only forms new clusters; with --initial-cluster-state=existing, list the "
        "members in --initial-cluster");
  }
  if (const Status named = membership::check_named(cluster, config.member.name); !named) {
    return named;
  }
  return membership::check_duplicates(cluster);
}

Status check_first_start(const Config& config, const membership::ResolveUrl& resolve) {
  if (Status listable = membership::check_listable(config.member.name); !listable) return listable;
  const bool joins = config.cluster.state == ClusterState::existing;
  if (uses_discovery_service(config) && !joins) return {};  // the members are not known yet
  const auto cluster = membership::parse_initial_cluster(config.cluster.initial_cluster);
  if (!cluster) {
    const ErrorCause cause = cluster.error().cause;
    std::string why =
        cause == ErrorCause::url_is_empty ? "a member has no URL" : cluster.error().message;
    if (cause == ErrorCause::url_is_empty || cause == ErrorCause::url_lacks_scheme) {
      why += ". Each member has the form NAME=URL";
    }
    return bad_cluster("--initial-cluster: " + why);
  }
  const Status checked = joins ? check_existing_cluster(config, *cluster)
                               : check_new_cluster(config, *cluster, resolve);
  if (checked || uses_discovery_service(config)) return checked;
  return with_cause(config, *cluster, checked.error());
}

}  // namespace quorate::config
