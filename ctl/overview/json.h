// The output of `status`, `top` and `du` for -w json: one line of ASCII each. A figure is null
// if the server does not report it. Pure.
#pragma once

#include <string>

#include "common/findings/diagnosis.h"
#include "ctl/overview/load.h"
#include "ctl/overview/space.h"

namespace quorate::ctl::overview {

[[nodiscard]] std::string status_json(const findings::ClusterState& state,
                                      const findings::Diagnosis& diagnosis);
[[nodiscard]] std::string load_json(const Load& load);
[[nodiscard]] std::string usage_json(const Usage& usage);

}  // namespace quorate::ctl::overview
