#include "server/join/join.h"

#include <stdexcept>

namespace quorate::join {

datadir::FirstCluster join_cluster(const config::Config&, const std::vector<Url>&, const Log&) {
  throw std::runtime_error{"this version cannot --join: use --initial-cluster"};
}

}  // namespace quorate::join
