// Finds the members through the endpoints, and asks them all at the same time.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "common/findings/cluster_state.h"
#include "ctl/shell/failure.h"

namespace quorate::ctl::v3 {
class Context;
}

namespace quorate::ctl::overview {

using findings::ClusterState;

// How much the members are asked for.
enum class Detail : bool { status, report };

// All that one endpoint has told, for a report. The settings may hold secrets.
struct EndpointFacts {
  std::string endpoint;
  std::vector<std::string> settings{};      // "--name=value"; only Quorate tells them
  std::vector<std::string> command_line{};  // without the program
  std::vector<std::pair<std::string, std::string>> responses{};  // the method, and JSON
  std::string metrics{};
};

struct Gathered {
  ClusterState state;
  std::vector<EndpointFacts> facts{};  // only with Detail::report
};

// Needs no quorum. Fails only for wrong flags and for a login that the server refuses. Blocking.
Outcome<Gathered> gather(v3::Context& context, Detail detail);

}  // namespace quorate::ctl::overview
