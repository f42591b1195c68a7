// The message of each rule (rules.cc): what the machine has found, and the operator's next step.
#pragma once

#include <string>

#include "server/bootstrap/decision/decision.h"
#include "server/bootstrap/decision/facts.h"

namespace quorate::bootstrap {

struct Scene {
  const Self& self;
  const Probe& probe;
  const Facts& facts;
  const Other* other;  // the machine that the rule has found, if it needs one
};

namespace reasons {

std::string several_clusters(const Scene& scene);
std::string wrong_cluster(const Scene& scene);
std::string lost_data(const Scene& scene);
std::string restore_loading(const Scene& scene);
std::string forced_twice(const Scene& scene);
std::string unused(const Scene& scene);
std::string wrong_directory(const Scene& scene);
std::string partial_restore(const Scene& scene);
std::string clone(const Scene& scene);
std::string moved(const Scene& scene);
std::string removed(const Scene& scene);
std::string stale_voter(const Scene& scene);
std::string unknown_cluster(const Scene& scene);
std::string split_brain(const Scene& scene);
std::string rival_has_leader(const Scene& scene);
std::string rival_has_data(const Scene& scene);
std::string rival_claims(const Scene& scene);
std::string join_unreachable(const Scene& scene);
std::string wrong_peer_url(const Scene& scene);
std::string other_cluster(const Scene& scene);
std::string never_reached(const Scene& scene);
std::string empty_voters(const Scene& scene);
std::string no_leader(const Scene& scene);

}  // namespace reasons
}  // namespace quorate::bootstrap
