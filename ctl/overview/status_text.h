// The screen of `status`. Pure.
#pragma once

#include <string>

#include "common/findings/diagnosis.h"
#include "ctl/overview/screen.h"

namespace quorate::ctl::overview {

[[nodiscard]] std::string status_text(const findings::ClusterState& state,
                                      const findings::Diagnosis& diagnosis, const Style& style);

}  // namespace quorate::ctl::overview
